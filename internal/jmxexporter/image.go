package jmxexporter

import (
	"errors"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

// How broker-manager and cruisecontrol-manager learn the default of spec.metrics.image. The variable follows the naming convention of
// the Operator Lifecycle Manager.
const (
	ImageFlag     = "jmx-exporter-image"
	ImageVariable = "RELATED_IMAGE_JMX_EXPORTER"
	ImageUsage    = "Image to use when spec.metrics.image is unset. Defaults to $" + ImageVariable + "."
)

// CheckImage returns an error if a cluster wants metrics and there is no image to copy the agent from.
func CheckImage(kc *v1beta1.KafkaCluster, defaultImage string) error {
	if kc.Spec.Metrics == nil || kc.Spec.Metrics.Image != "" || defaultImage != "" {
		return nil
	}
	return errors.New("Koperator was installed without a default image for the JMX exporter: set spec.metrics.image, " + //nolint:staticcheck // a proper name
		"or set " + ImageVariable + " in the Deployments of broker-manager and cruisecontrol-manager")
}
