package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func configObjects(t *testing.T, source string) []object {
	manifest, err := render("../../config/" + source)
	must(t, err)
	return parsed(t, manifest)
}

// A RoleBinding cannot give access to these resources.
var withoutNamespace = []any{"nodes", "namespaces", "persistentvolumes", "storageclasses", "customresourcedefinitions"}

// rightsOutsideNamespaces lists what the programs may do with those, such as "broker-manager get nodes []".
func rightsOutsideNamespaces(objects []object) []string {
	var rights []string
	for _, program := range clusterPermissions(objects) {
		for _, rule := range field[[]any](program, "rules") {
			for _, resource := range field[[]any](rule, "resources") {
				for _, verb := range field[[]any](rule, "verbs") {
					if slices.Contains(withoutNamespace, resource) {
						rights = append(rights, fmt.Sprintf("%s %s %s %s", program["serviceAccountName"], verb, resource, field[[]any](rule, "resourceNames")))
					}
				}
			}
		}
	}
	return rights
}

// The roles of config/default are generated, and those of the overlay are written by hand. It may change nothing outside its namespaces.
func TestFewNamespacesKeepRightsOutsideNamespaces(t *testing.T) {
	got := rightsOutsideNamespaces(configObjects(t, "overlays/few-namespaces"))
	for _, right := range rightsOutsideNamespaces(configObjects(t, "default")) {
		retainsVolumes := right == "broker-manager list persistentvolumes []" || right == "broker-manager patch persistentvolumes []"
		if slices.Contains(got, right) == retainsVolumes {
			t.Errorf("config/overlays/few-namespaces should have the right %q: %v", right, !retainsVolumes)
		}
	}
}

func TestGitOpsToolsKeepWhatHoldsData(t *testing.T) {
	crds := ofKind(configObjects(t, "default"), "CustomResourceDefinition")
	for _, o := range append(crds, ofKind(configObjects(t, "namespaces/kafka"), "Namespace")...) {
		annotations := field[object](o, "metadata.annotations")
		if annotations["kustomize.toolkit.fluxcd.io/prune"] != "disabled" || annotations["argocd.argoproj.io/sync-options"] != "Prune=false,Delete=false" {
			t.Errorf("Flux or Argo CD would delete %s %s", kindOf(o), nameOf(o))
		}
	}
}

// Argo CD reports a policy as out of sync permanently if the API server adds these fields.
func TestPoliciesStateTheirDefaults(t *testing.T) {
	policies := ofKind(configObjects(t, "default"), "ValidatingAdmissionPolicy")
	if len(policies) == 0 {
		t.Fatal("there are no policies")
	}
	for _, policy := range policies {
		match := field[object](policy, "spec.matchConstraints")
		for _, name := range []string{"matchPolicy", "namespaceSelector", "objectSelector"} {
			if match[name] == nil {
				t.Errorf("%s lacks matchConstraints.%s", nameOf(policy), name)
			}
		}
		for _, rule := range field[[]any](match, "resourceRules") {
			if field[string](rule, "scope") == "" {
				t.Errorf("a rule of %s lacks its scope", nameOf(policy))
			}
		}
	}
}

// Cruise Control has the label of a client, too. In Koperator's namespace, a policy for all clients would cut it off from the DNS.
func TestEgressPoliciesSelectOnlyOurPrograms(t *testing.T) {
	for _, policy := range configObjects(t, "components/egress") {
		if selector := fmt.Sprint(field[object](policy, "spec.podSelector")); !strings.Contains(selector, "app.kubernetes.io/part-of:koperator") {
			t.Errorf("%s selects %s", nameOf(policy), selector)
		}
	}
}

// OpenShift's restricted-v2 rejects IDs outside the namespace's range.
func TestOperatorPodsSetNoIDs(t *testing.T) {
	for _, deployment := range ofKind(configObjects(t, "default"), "Deployment") {
		for _, id := range []string{"runAsUser", "runAsGroup", "fsGroup"} {
			if strings.Contains(fmt.Sprint(deployment), id) {
				t.Errorf("%s sets %s", nameOf(deployment), id)
			}
		}
	}
}

func TestViewersCanReadEveryKind(t *testing.T) {
	objects := configObjects(t, "default")
	var readable []any
	for _, role := range ofKind(objects, "ClusterRole") {
		if field[object](role, "metadata.labels")["rbac.authorization.k8s.io/aggregate-to-view"] == "true" {
			readable = append(readable, field[[]any](field[[]any](role, "rules")[0], "resources")...)
		}
	}
	for _, crd := range ofKind(objects, "CustomResourceDefinition") {
		if !slices.Contains(readable, field[any](crd, "spec.names.plural")) {
			t.Errorf("the view role lacks %s", nameOf(crd))
		}
	}
}
