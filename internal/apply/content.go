package apply

import (
	"encoding/json"
	"reflect"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// content changes when a spec gains a field, and not with the status. A late request of a former leader can add a field in our name, and
// only another apply takes it away. Caches do not keep who owns a field, so somebody else's field costs one request too, and stays.
// An item that somebody adds to an atomic list of ours does not stay: server-side apply replaces such a list as a whole.
type content struct {
	Generation int64
	// The rest is for a Service. It has no generation, and its metadata configures the load balancer.
	Labels, Annotations map[string]string
	Spec                *corev1.ServiceSpec
}

func contentOf(obj client.Object) content {
	if service, ok := obj.(*corev1.Service); ok {
		return content{Labels: service.Labels, Annotations: service.Annotations, Spec: &service.Spec}
	}
	return content{Generation: obj.GetGeneration()}
}

// answeredContent is contentOf the object that the API server has answered with.
func answeredContent(answer runtime.ApplyConfiguration) content {
	if _, ok := answer.(*corev1ac.ServiceApplyConfiguration); !ok {
		generation, _ := reflect.ValueOf(answer).Elem().FieldByName("Generation").Interface().(*int64)
		return content{Generation: ptr.Deref(generation, 0)}
	}
	service := &corev1.Service{}
	if body, err := json.Marshal(answer); err != nil || json.Unmarshal(body, service) != nil {
		return content{} // no Service equals this, so it is sent again when it changes
	}
	return contentOf(service)
}
