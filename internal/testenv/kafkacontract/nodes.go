package kafkacontract

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kerr"

	"koperator.dev/koperator/internal/kafka"
	"koperator.dev/koperator/internal/testenv/freeport"
)

const cordon = "cordoned.log.dirs"

func configuresBrokers(s suite) {
	const name = "log.cleaner.backoff.ms"
	ctx, a, b := s.Context(), s.Brokers[0], s.Brokers[1]
	valueOf := func(node int32) func() (any, error) {
		return func() (any, error) {
			config, err := s.DynamicConfig(ctx, node)
			return config[name], err
		}
	}
	s.must(s.AlterDynamicConfig(ctx, kafka.ClusterWide, properties{name: "1000"}, nil))
	s.must(s.AlterDynamicConfig(ctx, a, properties{name: "2000"}, nil))
	s.fails(s.AlterDynamicConfig(ctx, a, properties{name: "3000", "auto.create.topics.enable": "true"}, nil), kerr.InvalidRequest)
	s.fails(s.AlterDynamicConfig(ctx, a, properties{kafka.MinInSyncReplicas: "1"}, nil), kerr.InvalidConfig)
	s.fails(s.AlterDynamicConfig(ctx, kafka.ClusterWide, nil, []string{kafka.MinInSyncReplicas}), kerr.InvalidConfig)
	s.sees("1000", valueOf(kafka.ClusterWide))
	s.sees("2000", valueOf(a))
	s.sees("", valueOf(b))
	s.must(s.AlterDynamicConfig(ctx, a, nil, []string{name}))
	s.sees("", valueOf(a))
}

func cordonsLogDirs(s suite) {
	ctx, a := s.Context(), s.Brokers[0]
	partition := s.create("placed", a)
	dirs, err := s.LogDirs(ctx, []int32{a})
	s.must(err)
	isCordoned := func() (any, error) {
		dirs, err := s.LogDirs(ctx, []int32{a})
		return slices.ContainsFunc(dirs[a], func(dir kafka.LogDir) bool { return dir.Cordoned }), err
	}
	s.fails(s.MoveReplicas(ctx, a, map[kafka.TopicPartition]string{partition: "/absent"}), kerr.LogDirNotFound)
	s.fails(s.AlterDynamicConfig(ctx, a, properties{cordon: "/absent"}, nil), kerr.InvalidRequest)
	s.must(s.AlterDynamicConfig(ctx, a, properties{cordon: dirs[a][0].Path}, nil))
	s.sees(true, isCordoned)
	s.fails(s.MoveReplicas(ctx, a, map[kafka.TopicPartition]string{partition: dirs[a][0].Path}), kerr.InvalidReplicaAssignment)
	s.must(s.AlterDynamicConfig(ctx, a, nil, []string{cordon}))
	s.sees(false, isCordoned)
}

func keepsVoters(s suite) {
	ctx := s.Context()
	quorum, err := s.Quorum(ctx)
	s.must(err)
	if !slices.ContainsFunc(quorum.Voters, func(v kafka.QuorumReplica) bool { return v.ID == quorum.Leader && v.CaughtUpAgo == 0 }) || len(quorum.Observers) != len(s.Brokers) {
		s.Fatalf("got %+v, want a leader that votes, and the brokers as observers", quorum)
	}
	otherDirectory := quorum.Observers[0].DirectoryID
	s.fails(s.AddVoter(ctx, kafka.Voter{ID: quorum.Leader, DirectoryID: otherDirectory, Host: "127.0.0.1", Port: freeport.One(s)}), kerr.DuplicateVoter)
	s.fails(s.RemoveVoter(ctx, quorum.Leader, otherDirectory), kerr.VoterNotFound)
	s.sees(true, func() (any, error) { return s.ReachesController(ctx, s.Brokers[0]) })
}

func keepsFeatures(s suite) {
	ctx := s.Context()
	features, err := s.Features(ctx)
	s.must(err)
	level := features[kafka.FeatureMetadata].Finalized
	s.must(s.UpgradeFeatures(ctx, kafka.Levels{kafka.FeatureMetadata: level}))
	s.fails(s.UpgradeFeature(ctx, kafka.FeatureMetadata, level-1), kerr.InvalidUpdateVersion)
	s.fails(s.UpgradeFeature(ctx, "absent.version", 1), kerr.InvalidUpdateVersion)
	s.sees(level, func() (any, error) {
		c, err := s.Describe(ctx)
		return c.MetadataVersion, err
	})
	err = s.UnregisterController(ctx, unknownNode)
	switch needed := kafka.MetadataVersionOf("4.4"); {
	case level >= needed:
		s.must(err)
	case features[kafka.FeatureMetadata].Supported >= needed:
		s.fails(err, kerr.UnsupportedVersion)
	case err == nil: // a release without the request closes the connection
		s.Error("a controller was unregistered before Kafka 4.4")
	}
}

// setRunning stops or starts a broker, and waits until Kafka has noticed.
func (s suite) setRunning(broker int32, runs bool) {
	s.Helper()
	if runs {
		s.Start(broker)
	} else {
		s.Stop(broker)
	}
	s.sees(!runs, func() (any, error) {
		c, err := s.Describe(s.Context())
		return c.Brokers[broker].Fenced, err
	})
}

func restartsBroker(s suite) {
	a, b := s.Brokers[0], s.Brokers[1]
	s.create("pair", b, a)
	s.create("single", b)
	s.setRunning(b, false)
	s.seesPartition("pair", a, leader)
	s.seesPartition("pair", []int32{a}, isr)
	s.seesPartition("pair", []int32{b}, func(p kafka.Partition) any { return p.Offline })
	s.seesPartition("single", []any{true, []int32{b}}, func(p kafka.Partition) any { return []any{p.AwaitsEligible(), p.Eligible} })
	s.must(s.ElectPreferredLeaders(s.Context()))
	s.setRunning(b, true)
	s.seesPartition("single", b, leader)
	s.seesPartition("pair", []int32{a, b}, isr)
	s.seesPartition("pair", a, leader)
	s.must(s.ElectPreferredLeaders(s.Context()))
	s.seesPartition("pair", b, leader)
}

// worksWithoutBroker leaves the second broker down.
func worksWithoutBroker(s suite) {
	ctx, a, b := s.Context(), s.Brokers[0], s.Brokers[1]
	stuck := s.create("stuck", a)
	s.setRunning(b, false)
	dirs, err := s.LogDirs(ctx, []int32{a, b})
	if s.fails(err, kafka.ErrUnreachable); len(dirs) != 1 || len(dirs[a]) == 0 {
		s.Errorf("got %v, want the log directories of broker %d", dirs, a)
	}
	_, err = s.DynamicConfig(ctx, b)
	s.fails(err, kafka.ErrUnreachable)
	_, err = s.ReachesController(ctx, b)
	s.fails(err, kafka.ErrUnreachable)

	s.must(s.Reassign(ctx, map[kafka.TopicPartition][]int32{stuck: {b}}))
	s.sees([][]int32{{b}, {a}}, func() (any, error) {
		c, err := s.Describe(ctx)
		if len(c.Reassignments) != 1 {
			return c.Reassignments, err
		}
		return [][]int32{c.Reassignments[0].Adding, c.Reassignments[0].Removing}, err
	})
	s.seesPartition("stuck", []int32{b, a}, replicas)
	s.seesShapes(properties{"stuck": "1x1"}, "stuck")
	s.must(s.CancelReassignments(ctx, []kafka.TopicPartition{stuck}))
	s.seesPartition("stuck", []int32{a}, replicas)

	// Kafka assigns replicas to a fenced broker if the others are too few.
	s.must(s.CreateTopics(ctx, kafka.NewTopic{Name: "everywhere", Partitions: 1, ReplicationFactor: int16(len(s.Brokers))}))
	s.seesPartition("everywhere", slices.Delete(slices.Clone(s.Brokers), 1, 2), isr)
	s.must(s.AddPartitions(ctx, map[string]int32{"everywhere": 2}))
}

func unregistersBroker(s suite) {
	s.must(s.UnregisterBroker(s.Context(), s.Brokers[1])) // although it has replicas
	s.fails(s.UnregisterBroker(s.Context(), s.Brokers[1]), kerr.BrokerIDNotRegistered)
	s.sees(len(s.Brokers)-1, func() (any, error) {
		c, err := s.Describe(s.Context())
		return len(c.Brokers), err
	})
}
