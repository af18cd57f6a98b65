package apiserver

import (
	"encoding/json"
	"fmt"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// patch is a JSON merge patch or a strategic merge patch.
func (s *Server) patch(actor string, obj client.Object, patch client.Patch, status bool) error {
	k := s.KindOf(obj)
	live, err := k.find(client.ObjectKeyFromObject(obj))
	if err != nil {
		return err
	}
	change, err := patch.Data(obj)
	if err != nil {
		return fmt.Errorf("making the patch: %w", err)
	}
	touched := patchedBy(change)
	before, err := json.Marshal(k.only(touched, live.object))
	if err != nil {
		return fmt.Errorf("marshaling: %w", err)
	}
	merge := jsonpatch.MergePatch
	if patch.Type() == types.StrategicMergePatchType {
		merge = func(doc, change []byte) ([]byte, error) {
			return strategicpatch.StrategicMergePatch(doc, change, k.empty())
		}
	}
	if patch.Type() == types.JSONPatchType {
		merge = applySteps
	}
	after, err := merge(before, change)
	if err != nil {
		return apierrors.NewBadRequest(err.Error())
	}
	patched, err := k.decode(after)
	if err != nil {
		return err
	}
	share(live.object, patched, not(touched))
	return s.replace(actor, patched, obj, status)
}

// patchedBy are the parts that a patch can change. The others need not be turned into JSON and back.
func patchedBy(change []byte) parts {
	var named map[string]json.RawMessage
	if json.Unmarshal(change, &named) != nil {
		return func(string) bool { return true } // it is a list of steps
	}
	return namedIn(named)
}

func applySteps(doc, change []byte) ([]byte, error) {
	steps, err := jsonpatch.DecodePatch(change)
	if err != nil {
		return nil, err
	}
	return steps.Apply(doc)
}
