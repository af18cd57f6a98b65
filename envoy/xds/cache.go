package xds

import (
	"fmt"

	core "github.com/envoyproxy/go-control-plane/envoy/config/core/v3"
	"github.com/envoyproxy/go-control-plane/pkg/cache/types"
	"github.com/envoyproxy/go-control-plane/pkg/cache/v3"
	"github.com/envoyproxy/go-control-plane/pkg/log"
	"github.com/go-logr/logr"
	"google.golang.org/protobuf/types/known/emptypb"

	"koperator.dev/koperator/envoy/translate"
)

// newCaches makes a cache of go-control-plane for each type. After a change, a cache compares all of its resources for each proxy, and
// most changes are only about endpoints.
func newCaches(to logr.Logger) map[translate.Type]cache.SnapshotCache {
	caches := map[translate.Type]cache.SnapshotCache{}
	for _, t := range translate.Types {
		caches[t] = cache.NewSnapshotCache(true, byCluster{}, cacheLog(to))
	}
	return caches
}

// byCluster gives all proxies of a fleet the same resources.
type byCluster struct{}

func (byCluster) ID(node *core.Node) string {
	return node.GetCluster()
}

// cacheLog drops the log lines about single requests.
func cacheLog(to logr.Logger) log.Logger {
	return log.LoggerFuncs{
		WarnFunc:  func(format string, args ...any) { to.Info(fmt.Sprintf(format, args...)) },
		ErrorFunc: func(format string, args ...any) { to.Error(nil, fmt.Sprintf(format, args...)) },
	}
}

// cached adapts the resources of one type to their cache. The cache's own Snapshot would encode and hash every resource again for each
// change.
type cached struct {
	version  string
	messages map[string]types.Resource
	hashes   map[string]string
}

var _ cache.ResourceSnapshot = (*cached)(nil)

func newCached(resources Resources, of translate.Type) *cached {
	all := resources.Of(of)
	c := &cached{version: resources.Hash(), messages: make(map[string]types.Resource, len(all)), hashes: make(map[string]string, len(all))}
	for name, resource := range all {
		c.messages[name], c.hashes[name] = encoded(resource), resource.Hash
	}
	return c
}

// encoded is a message that has the bytes of a resource, and no fields. The cache encodes a resource again for each proxy.
func encoded(resource *translate.Resource) types.Resource {
	message := &emptypb.Empty{}
	message.ProtoReflect().SetUnknown(resource.Bytes)
	return message
}

// GetVersion is for information only: each resource has its own version.
func (c *cached) GetVersion(string) string { return c.version }

// GetResources returns the resources.
func (c *cached) GetResources(string) map[string]types.Resource { return c.messages }

// GetVersionMap returns their versions.
func (c *cached) GetVersionMap(string) map[string]string { return c.hashes }

// ConstructVersionMap has nothing to do: the resources have their versions.
func (c *cached) ConstructVersionMap() error { return nil }

// GetResourcesAndTTL belongs to the state-of-the-world protocol, which is not served.
func (c *cached) GetResourcesAndTTL(string) map[string]types.ResourceWithTTL { return nil }
