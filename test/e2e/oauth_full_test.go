//go:build e2e && full

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// TestOAuth gives ACLs to a person's name, and replaces the issuer's key without notice, as after a leak. It restarts broker-manager, so
// it runs alone.
func TestOAuth(t *testing.T) {
	needLocalCluster(t)
	const person, topic, port = "jane.doe", "notes", 9095
	issuer, kc := startIssuer(t), oneNode("shop", newNamespace(t), 0)
	kc.Spec.Listeners = append(kc.Spec.Listeners, v1beta1.Listener{Name: "tokens", Port: port, Authentication: tokens()})
	c := start(t, kc)
	spreadTopic(t, c.dial(t), topic, 1, 1)
	user := &v1beta1.KafkaUser{ObjectMeta: metav1.ObjectMeta{Name: "jane", Namespace: c.namespace}}
	user.Spec.ClusterRef.Name, user.Spec.Produce = c.name, []v1beta1.TopicPattern{topic}
	user.Spec.Authentication = &v1beta1.UserAuthentication{Type: v1beta1.AuthenticationNone, Principal: person, ReservePrincipal: true}
	createAll(t, user)
	waitUser(t, user)
	writes := func(ctx context.Context) (string, bool) {
		token, err := issuer.token(person, time.Hour)
		succeed(t, err)
		cl := c.dialAt(t, []string{c.address(0, port)}, kgo.SASL(oauth.Auth{Token: token}.AsMechanism()))
		defer cl.Close()
		if err = cl.Ping(ctx); err == nil {
			err = cl.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr()
		}
		return fmt.Sprint(err), err == nil
	}
	waitFor(t, time.Minute, person+" to write", writes)

	lives := c.lives(t)
	issuer.replaceKey(t)
	logSpeed(t, "from a new signing key to its first record: %s", seconds(waitFor(t, 90*time.Second, "the new key to be accepted", writes)))
	c.requireSameLives(t, lives)
}
