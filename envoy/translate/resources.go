package translate

import (
	"cmp"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/hex"
	"fmt"
	"maps"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
)

// Type is a type of resource, named like Envoy's message.
type Type string

// Types of resources, in the order in which Envoy needs them.
const (
	TypeCluster  Type = "Cluster"
	TypeEndpoint Type = "ClusterLoadAssignment"
	TypeListener Type = "Listener"
)

// Types are all types of resources.
var Types = []Type{TypeCluster, TypeEndpoint, TypeListener}

// URL is the type's name in xDS.
func (t Type) URL() string {
	switch t {
	case TypeCluster:
		return "type.googleapis.com/envoy.config.cluster.v3.Cluster"
	case TypeEndpoint:
		return "type.googleapis.com/envoy.config.endpoint.v3.ClusterLoadAssignment"
	default:
		return "type.googleapis.com/envoy.config.listener.v3.Listener"
	}
}

// ResourceName identifies a resource of a fleet.
type ResourceName struct {
	Type Type
	Name string
}

func (n ResourceName) String() string {
	return string(n.Type) + " " + n.Name
}

// MarshalText lets replicas tell each other names in a short form.
func (n ResourceName) MarshalText() ([]byte, error) { return []byte(n.String()), nil }

// UnmarshalText reads what MarshalText has written.
func (n *ResourceName) UnmarshalText(text []byte) error {
	of, name, _ := strings.Cut(string(text), " ")
	*n = ResourceName{Type: Type(of), Name: name}
	return nil
}

// CompareNames is the order in which names are sorted.
func CompareNames(a, b ResourceName) int {
	return cmp.Or(cmp.Compare(a.Type, b.Type), cmp.Compare(a.Name, b.Name))
}

// Resource is one resource. It is shared: do not change it.
type Resource struct {
	ResourceName
	Message proto.Message
	// Bytes are the encoded Message, the same in every process.
	Bytes []byte
	// Hash is the sha256 of Bytes, in hex.
	Hash string
	sum  [sha256.Size]byte
}

// Resources are all resources of a fleet. They never change: do not change what the methods return.
type Resources struct {
	byType    map[Type]map[string]*Resource
	brokers   map[string]map[int32]*part // by listener
	listeners map[string][]ResourceName
	hash      string
}

// Empty returns no resources, for a fleet that no longer serves anything.
func Empty() *Resources {
	r, _ := collect(nil) // the only possible error is a duplicate name
	return r
}

// collect combines the parts.
func collect(parts []*part) (*Resources, error) {
	r := &Resources{
		byType:    map[Type]map[string]*Resource{},
		brokers:   map[string]map[int32]*part{},
		listeners: map[string][]ResourceName{},
	}
	for _, t := range Types {
		r.byType[t] = make(map[string]*Resource, len(parts))
	}
	var sum [sha256.Size]byte // of all resources, in any order
	for _, p := range parts {
		for _, resource := range p.resources {
			named := r.byType[resource.Type]
			if named[resource.Name] != nil {
				return nil, fmt.Errorf("%s is there twice", resource.ResourceName)
			}
			named[resource.Name] = resource
			subtle.XORBytes(sum[:], sum[:], resource.sum[:])
		}
		r.listeners[p.listener] = append(r.listeners[p.listener], p.names...)
		if p.broker == nil { // the first part of its listener
			r.brokers[p.listener] = make(map[int32]*part, len(parts))
		} else {
			r.brokers[p.listener][p.broker.ID] = p
		}
	}
	r.hash = hex.EncodeToString(sum[:])
	return r, nil
}

// Of returns the resources of a type by their names.
func (r *Resources) Of(t Type) map[string]*Resource {
	return r.byType[t]
}

// Get returns one resource, nil if there is none of that name.
func (r *Resources) Get(name ResourceName) *Resource {
	return r.byType[name.Type][name.Name]
}

// Names returns the names of all resources, sorted.
func (r *Resources) Names() []ResourceName {
	names := slices.Concat(slices.Collect(maps.Values(r.listeners))...)
	slices.SortFunc(names, CompareNames)
	return names
}

// Hash is the same for equal resources in every process.
func (r *Resources) Hash() string {
	return r.hash
}

// OfBroker returns the resources that a proxy needs before clients can reach the broker through the listener: the cluster,
// its endpoints, and with PortPerBroker an Envoy listener. It is nil for a broker that is not served.
func (r *Resources) OfBroker(listener string, id int32) []ResourceName {
	if p := r.brokers[listener][id]; p != nil {
		return p.names
	}
	return nil
}

// OfListener returns all resources of a listener: those for bootstrap, and those of every broker.
func (r *Resources) OfListener(listener string) []ResourceName {
	return r.listeners[listener]
}
