package main

import (
	"cmp"
	"context"
	"encoding/json"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// operatorLines is how far back --tail looks for a cluster's lines, because the operator logs those of all clusters together.
const operatorLines = 20_000

// subject is what a line of the operator's log is about.
type subject struct{ Kind, Namespace, Name string }

// subjects are those of one cluster or set.
type subjects map[subject]bool

var kindsWithCluster = []string{"KafkaTopic", "KafkaUser", "KafkaBackup", "KafkaRestore", "KafkaConnectorSet", "KafkaAdjustment", "CruiseControlOperation"}

// subjectsOf returns a cluster and the resources that refer to it, as far as the user may list them.
func (c *connection) subjectsOf(ctx context.Context, kc *v1beta1.KafkaCluster) subjects {
	all := subjects{{"KafkaCluster", kc.Namespace, kc.Name}: true}
	for _, kind := range kindsWithCluster {
		list := &unstructured.UnstructuredList{}
		list.SetGroupVersionKind(v1beta1.GroupVersion.WithKind(kind + "List"))
		if c.List(ctx, list) != nil {
			_ = c.List(ctx, list, client.InNamespace(kc.Namespace))
		}
		for _, item := range list.Items {
			ref, _, _ := unstructured.NestedStringMap(item.Object, "spec", "clusterRef")
			cluster := v1beta1.NamespacedClusterReference{Name: ref["name"], Namespace: ref["namespace"]}.From(item.GetNamespace())
			if cluster == client.ObjectKeyFromObject(kc) {
				all[subject{kind, item.GetNamespace(), item.GetName()}] = true
			}
		}
	}
	return all
}

// includes keeps the lines about no resource too, such as those of a start or a crash. Without subjects, it keeps all.
func (s subjects) includes(line string) bool {
	start := strings.IndexByte(line, '{')
	var about subject
	if s == nil || start < 0 || json.Unmarshal([]byte(line[start:]), &about) != nil {
		return true
	}
	if about.Name == "" || about.Namespace == "" {
		return true
	}
	about.Kind = cmp.Or(about.Kind, "KafkaCluster")
	return s[about]
}

func (l *logs) keepToTarget(ctx context.Context) {
	if l.set != nil {
		l.about = subjects{{"KafkaConnectorSet", l.set.Namespace, l.set.Name}: true}
	} else {
		l.about = l.subjectsOf(ctx, l.kc)
	}
	if l.options.TailLines != nil && !l.options.Follow {
		l.options.TailLines = new(max(l.tail, operatorLines))
	}
}
