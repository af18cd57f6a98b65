package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// FeatureMetadata is the feature that says which records the metadata log may have (KIP-584).
const FeatureMetadata = "metadata.version"

// FeatureKRaft is the feature that says whether the metadata log names the voters (KIP-853).
const FeatureKRaft = "kraft.version"

// metadataVersions are the levels of metadata.version that releases of Kafka end with.
var metadataVersions = map[string]int16{"4.0": 25, "4.1": 27, "4.2": 29, "4.3": 30, "4.4": 33}

// MetadataVersionOf is the level of metadata.version for a release, such as 4.3; zero if the release is unknown.
func MetadataVersionOf(release string) int16 { return metadataVersions[release] }

// ReleaseOf is the oldest release that supports a level of metadata.version; empty if the level is unknown.
func ReleaseOf(level int16) (oldest string) {
	for release, highest := range metadataVersions {
		if level > 0 && highest >= level && (oldest == "" || highest < metadataVersions[oldest]) {
			oldest = release
		}
	}
	return oldest
}

// featuresRequest asks a node for the features that it knows to be in force.
func featuresRequest() kmsg.Request {
	req := kmsg.NewPtrApiVersionsRequest()
	req.ClientSoftwareName, req.ClientSoftwareVersion = "koperator", "1" // Kafka insists on both
	return req
}

// hasLostVoters tells whether a broker has read the metadata log and missed the voters. They are in one batch with kraft.version, which is at
// least 1 in a dynamic quorum (measured with Kafka 4.3.1).
func hasLostVoters(answer *kmsg.ApiVersionsResponse) bool {
	features := featuresOf(answer)
	return features[FeatureMetadata].Finalized > 0 && features[FeatureKRaft].Finalized == 0
}

// Feature is the state of one feature flag (KIP-584). The zero value is a feature that Kafka does not know.
type Feature struct {
	// Finalized is the level in force. Zero means disabled.
	Finalized int16
	// Supported is the highest level that the responding broker supports.
	Supported int16
}

// Features implements Admin.
func (c *quorumAdmin) Features(ctx context.Context) (map[string]Feature, error) {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(context.Context) kmsg.Request { return featuresRequest() })
	if err == nil {
		err = kafkaError(resp.(*kmsg.ApiVersionsResponse).ErrorCode, nil)
	}
	if err != nil {
		return nil, fmt.Errorf("describing features: %w", err)
	}
	return featuresOf(resp.(*kmsg.ApiVersionsResponse)), nil
}

func featuresOf(answer *kmsg.ApiVersionsResponse) map[string]Feature {
	features := map[string]Feature{}
	for _, f := range answer.SupportedFeatures {
		features[f.Name] = Feature{Supported: f.MaxVersion}
	}
	for _, f := range answer.FinalizedFeatures {
		features[f.Name] = Feature{Finalized: f.MaxVersionLevel, Supported: features[f.Name].Supported}
	}
	return features
}

// UpgradeFeature implements Admin.
func (c *quorumAdmin) UpgradeFeature(ctx context.Context, name string, level int16) error {
	return c.UpgradeFeatures(ctx, Levels{name: level})
}

// UpgradeFeatures implements Admin.
func (c *quorumAdmin) UpgradeFeatures(ctx context.Context, levels Levels) error {
	ctx, cancel := c.router.bounded(ctx)
	defer cancel()
	resp, err := c.router.ask(ctx, repeatAlways, func(ctx context.Context) kmsg.Request {
		req := kmsg.NewPtrUpdateFeaturesRequest()
		req.TimeoutMillis = millisLeft(ctx)
		for name, level := range levels {
			update := kmsg.NewUpdateFeaturesRequestFeatureUpdate()
			update.Feature, update.MaxVersionLevel, update.UpgradeType = name, level, 1 // an upgrade, and never a downgrade
			req.FeatureUpdates = append(req.FeatureUpdates, update)
		}
		return req
	})
	if err == nil {
		err = featureError(resp.(*kmsg.UpdateFeaturesResponse))
	}
	if err != nil {
		return fmt.Errorf("upgrading to %s: %w", levels, err)
	}
	return nil
}

func featureError(answer *kmsg.UpdateFeaturesResponse) error {
	if err := kafkaError(answer.ErrorCode, answer.ErrorMessage); err != nil {
		return err
	}
	for _, result := range answer.Results {
		if err := kafkaError(result.ErrorCode, result.ErrorMessage); err != nil {
			return err
		}
	}
	return nil
}
