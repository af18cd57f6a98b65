package kafka

import "errors"

// client is Admin on franz-go. Each part builds the requests of one subject, and the router delivers them.
type client struct {
	router *router
	*describer
	quorumAdmin
	brokerAdmin
	configAdmin
	topicAdmin
	userAdmin
}

// New returns an Admin that connects lazily. It fails only for unreadable certificates and malformed addresses.
func New(cfg Config) (Admin, error) {
	conf, err := cfg.tlsConfig()
	if err != nil {
		return nil, err
	}
	if err := errors.Join(checkAddresses(cfg.Seeds), checkAddresses(cfg.Controllers)); err != nil {
		return nil, err
	}
	cfg = cfg.withDefaults()
	rt := &router{cfg: cfg, tls: conf, seeds: cfg.Seeds, controllers: cfg.Controllers}
	log := newMetadataLog(rt)
	metadata := &describer{router: rt, log: log, watcher: watcher{log: log, onChange: cfg.OnChange}}
	return &client{
		router: rt, describer: metadata, quorumAdmin: quorumAdmin{router: rt}, brokerAdmin: brokerAdmin{rt},
		configAdmin: configAdmin{rt, &metadata.minISR}, topicAdmin: topicAdmin{rt, metadata}, userAdmin: userAdmin{rt},
	}, nil
}

// Close ends all connections. Calls under way fail with ErrUnreachable, as do later ones.
func (c *client) Close() {
	c.watcher.close()
	c.router.close()
}

// UpdateAddresses lets a Pool keep the client when nodes come and go.
func (c *client) UpdateAddresses(seeds, controllers []string) error {
	return c.router.updateAddresses(seeds, controllers)
}
