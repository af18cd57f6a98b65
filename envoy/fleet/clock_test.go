package fleet

import (
	"context"
	"errors"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/internal/servertime"
)

type webhookDown struct{ client.Client }

func (webhookDown) Create(context.Context, client.Object, ...client.CreateOption) error {
	return apierrors.NewInternalError(errors.New("failed calling webhook"))
}

func TestStatusIsWrittenWhateverTheTime(t *testing.T) {
	for name, trouble := range map[string]func(*world){
		"the API server does not tell it": func(w *world) { w.first.authority.ServerClock = servertime.New(webhookDown{w.Client}) },
		"the clock was put back":          func(w *world) { w.Clock.Step(-time.Minute) },
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t)
			w.started()
			trouble(w)
			w.dropStatus()
			_, _ = w.tryPass(orders)
			if len(w.Cluster(orders).Status.ExternalListeners) == 0 {
				t.Error("there are no addresses")
			}
		})
	}
}
