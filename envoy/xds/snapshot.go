package xds

import (
	"fmt"
	"slices"

	cluster "github.com/envoyproxy/go-control-plane/envoy/config/cluster/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"google.golang.org/protobuf/types/known/emptypb"

	"koperator.dev/koperator/envoy/translate"
)

// Resources are the resources of a fleet. Outside of tests they are always *translate.Resources.
type Resources interface {
	Of(translate.Type) map[string]*translate.Resource
	Hash() string
}

var _ Resources = (*translate.Resources)(nil)

// snapshot adapts Resources to the cache of go-control-plane. The cache's own Snapshot would encode and hash every resource
// again for each change.
type snapshot struct {
	resources Resources
	byURL     map[string]resourcesOfType
}

type resourcesOfType struct {
	messages map[string]types.Resource
	hashes   map[string]string
}

var _ cache.ResourceSnapshot = (*snapshot)(nil)

// newSnapshot refuses resources that would make proxies wait forever.
func newSnapshot(resources Resources) (*snapshot, error) {
	s := &snapshot{resources: resources, byURL: map[string]resourcesOfType{}}
	for _, t := range translate.Types {
		all := resources.Of(t)
		of := resourcesOfType{messages: make(map[string]types.Resource, len(all)), hashes: make(map[string]string, len(all))}
		for name, resource := range all {
			if cache.GetResourceName(resource.Message) != name {
				return nil, fmt.Errorf("%s %s calls itself %q", t, name, cache.GetResourceName(resource.Message))
			}
			of.messages[name] = encoded(resource)
			of.hashes[name] = resource.Hash
		}
		s.byURL[t.URL()] = of
	}
	return s, s.check()
}

// encoded is a message that has the bytes of a resource, and no fields. The cache encodes a resource again for each proxy.
func encoded(resource *translate.Resource) types.Resource {
	message := &emptypb.Empty{}
	message.ProtoReflect().SetUnknown(resource.Bytes)
	return message
}

// check finds clusters without endpoints, because Envoy waits for them and accepts no other change meanwhile. It also finds
// endpoints without a cluster, because no proxy ever asks for them, and so none would accept them.
func (s *snapshot) check() error {
	endpoints := s.resources.Of(translate.TypeEndpoint)
	var wrong []string
	used := map[string]bool{}
	for name, resource := range s.resources.Of(translate.TypeCluster) {
		service := serviceName(resource)
		if endpoints[service] == nil {
			wrong = append(wrong, fmt.Sprintf("cluster %s has no endpoints %q, not even empty ones", name, service))
		}
		used[service] = true
	}
	for name := range endpoints {
		if !used[name] {
			wrong = append(wrong, fmt.Sprintf("endpoints %s belong to no cluster", name))
		}
	}
	if len(wrong) == 0 {
		return nil
	}
	return fmt.Errorf("%s (one of %d errors)", slices.Min(wrong), len(wrong))
}

// serviceName is the name of a cluster's endpoints.
func serviceName(resource *translate.Resource) string {
	message, ok := resource.Message.(*cluster.Cluster)
	if !ok {
		return ""
	}
	if name := message.GetEdsClusterConfig().GetServiceName(); name != "" {
		return name
	}
	return message.GetName()
}

func (s *snapshot) get(name translate.ResourceName) *translate.Resource {
	return s.resources.Of(name.Type)[name.Name]
}

// hash is empty for a resource that is not wanted.
func (s *snapshot) hash(name translate.ResourceName) string {
	if resource := s.get(name); resource != nil {
		return resource.Hash
	}
	return ""
}

func (s *snapshot) empty() bool {
	for _, of := range s.byURL {
		if len(of.messages) > 0 {
			return false
		}
	}
	return true
}

// changedSince lists the resources that were added, changed or removed.
func (s *snapshot) changedSince(old *snapshot) []translate.ResourceName {
	var changed []translate.ResourceName
	for _, t := range translate.Types {
		now, before := s.resources.Of(t), old.resources.Of(t)
		for name, resource := range now {
			if was := before[name]; was == nil || was.Hash != resource.Hash {
				changed = append(changed, translate.ResourceName{Type: t, Name: name})
			}
		}
		for name := range before {
			if now[name] == nil {
				changed = append(changed, translate.ResourceName{Type: t, Name: name})
			}
		}
	}
	return changed
}

// GetVersion is for information only: each resource has its own version.
func (s *snapshot) GetVersion(string) string {
	return s.resources.Hash()
}

// GetResources returns the resources of a type.
func (s *snapshot) GetResources(typeURL string) map[string]types.Resource {
	return s.byURL[typeURL].messages
}

// GetVersionMap returns the versions of the resources of a type.
func (s *snapshot) GetVersionMap(typeURL string) map[string]string {
	return s.byURL[typeURL].hashes
}

// ConstructVersionMap has nothing to do: the resources have their versions.
func (s *snapshot) ConstructVersionMap() error {
	return nil
}

// GetResourcesAndTTL belongs to the state-of-the-world protocol, which is not served.
func (s *snapshot) GetResourcesAndTTL(string) map[string]types.ResourceWithTTL {
	return nil
}
