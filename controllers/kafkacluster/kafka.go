package kafkacluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"koperator.dev/koperator/internal/adminconfig"
	"koperator.dev/koperator/internal/cluster"
	"koperator.dev/koperator/internal/kafka"
)

// askKafka reads brokers, partitions and the quorum once for the whole pass. It is not an error if Kafka does not answer:
// repair goes on, and nothing disruptive is planned.
func (s *scope) askKafka(ctx context.Context) error {
	asked := s.Clock.Now()
	s.kafkaCluster, s.quorum, s.isQuorumOld = nil, nil, false // those of an earlier look
	defer func() {
		if s.quorum == nil {
			clear(s.memory.behind) // a controller may have followed in between
		}
		s.findReasons() // a failed disk is one
		s.findStates()
		s.noteLeader()
		s.findUnheard(asked)
	}()
	if !slices.ContainsFunc(s.members, func(m *member) bool { return m.notes.isReady }) {
		s.kafkaErr = errors.New("no node is ready")
		return nil
	}
	config, err := s.credentials(ctx)
	if err != nil {
		s.kafkaErr = err
		return nil
	}
	if s.admin, err = s.Clients.For(s.name().String(), s.withAddresses(config)); err != nil {
		return fmt.Errorf("making the client: %w", err)
	}
	s.kafkaErr = s.readKafka(ctx)
	return nil
}

// answersApart is how old one of Kafka's answers may get while the other one is awaited.
const answersApart = 2 * time.Second

// readKafka asks for the partitions, and then for the quorum. That question goes through a broker. If it is slow, the broker may hang,
// and be out of sync by now.
func (s *scope) readKafka(ctx context.Context) error {
	described, err := s.admin.Describe(ctx)
	describedAt := s.Clock.Now()
	quorum, quorumErr := s.admin.Quorum(ctx)
	if err == nil && s.Clock.Since(describedAt) > answersApart {
		askedAt := s.Clock.Now()
		described, err = s.admin.Describe(ctx)
		s.isQuorumOld = quorumErr == nil && s.Clock.Since(askedAt) > answersApart
	}
	if err == nil && described.ID != s.clusterID {
		return fmt.Errorf("the brokers belong to the Kafka cluster %s, and the volumes to %s", described.ID, s.clusterID)
	}
	if err == nil {
		s.see(&described)
	}
	if quorumErr == nil {
		s.quorum = &quorum
	}
	return errors.Join(err, quorumErr)
}

// credentials are those that repair has found. While the CA is lost it finds none, but those that were issued before still work.
func (s *scope) credentials(ctx context.Context) (kafka.Config, error) {
	if authorities, admin := s.shared.authorities(), s.shared.credentials(); authorities != nil && admin != nil {
		return kafka.Config{CA: authorities.Trusted(), Certificate: admin.CertificatePEM, Key: admin.KeyPEM}, nil
	}
	return adminconfig.Read(ctx, s.Reader, s.cluster)
}

func (s *scope) withAddresses(config kafka.Config) kafka.Config {
	config.ClientID, config.Dialer, config.Seeds, config.Controllers = "koperator-broker-manager", s.dial, s.brokerAddresses, s.controllerAddresses
	return config
}

// addresses are those of a port on some nodes.
func (s *scope) addresses(which func(*member) bool, port int32) []string {
	var all []string
	for _, m := range s.members {
		if which(m) {
			all = append(all, cluster.Address{Host: cluster.BrokerHost(s.cluster.Namespace, s.cluster.Name, m.id), Port: port}.String())
		}
	}
	return slices.Clip(all)
}

func (s *scope) kafkaMessage() string {
	if s.kafkaErr == nil {
		return "Kafka has not been asked"
	}
	return "Kafka could not be asked: " + s.kafkaErr.Error()
}

// quorumMessage says why there is no quorum, and what is wrong with its controllers.
func (s *scope) quorumMessage() string {
	message := s.kafkaMessage()
	if s.quorum != nil {
		message = "the voters have no leader: a majority of them must run and reach one another (delete the Pod of one that hangs)"
	}
	var missing []string
	for _, m := range s.members {
		if m.controller && !m.state.Serves() {
			missing = append(missing, fmt.Sprintf("%d (%s)", m.id, m.state.Reason))
		}
	}
	if len(missing) > 0 {
		message += "; controllers that do not run: " + strings.Join(missing, ", ")
	}
	return message
}
