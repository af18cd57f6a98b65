package main

import (
	"crypto/sha256"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strings"
)

const (
	exporterImage = "jmx-exporter"
	// exporterVariable gives broker-manager and cruisecontrol-manager the default of spec.metrics.image.
	exporterVariable = "RELATED_IMAGE_JMX_EXPORTER"

	agentVersion = "1.0.1"
	agentSHA256  = "7d61f737fd661610ccc14aea79764faa1ea94a340cbc8f0029b3d2edea3d80c1"
	agentJar     = "jmx_prometheus_javaagent-" + agentVersion + ".jar"
	mavenCentral = "https://repo.maven.apache.org/maven2"
)

// agent says where the Java agent of the JMX exporter comes from.
type agent struct {
	repository string // the URL of a Maven repository
	sha256     string
	cache      string // a directory; empty for none
}

// jar downloads the agent, unless the cache has it.
func (a agent) jar() ([]byte, error) {
	if jar, err := os.ReadFile(filepath.Join(a.cache, agentJar)); err == nil && a.matches(jar) {
		return jar, nil
	}
	url := strings.TrimSuffix(a.repository, "/") + "/io/prometheus/jmx/jmx_prometheus_javaagent/" + agentVersion + "/" + agentJar
	log.Println("downloading", url)
	jar, err := get(url)
	switch {
	case err != nil:
		return nil, fmt.Errorf("downloading the JMX exporter (MAVEN_REPOSITORY names a mirror of Maven Central): %w", err)
	case !a.matches(jar):
		return nil, fmt.Errorf("%s does not match its checksum", url)
	case a.cache == "":
		return jar, nil
	}
	return jar, files{agentJar: jar}.write(a.cache)
}

func (a agent) matches(jar []byte) bool { return fmt.Sprintf("%x", sha256.Sum256(jar)) == a.sha256 }

// exporterArchive contains the shell from ./sh, and the agent at the default path of spec.metrics.jar.
func (r release) exporterArchive(platform string, jar []byte) ([]byte, error) {
	shell, err := os.ReadFile(filepath.Join(r.binaries, platform, exporterImage))
	if err != nil {
		return nil, err
	}
	license, err := os.ReadFile(filepath.Join(r.root, "LICENSE"))
	if err != nil {
		return nil, err
	}
	return files{"bin/sh": shell, "opt/jmx-exporter/" + agentJar: jar, "LICENSE": license}.archive("bin/sh")
}

// agentComponent describes the agent in an SBOM.
func agentComponent() object {
	return object{
		"type": "library", "name": "jmx_prometheus_javaagent", "version": agentVersion,
		"purl":   "pkg:maven/io.prometheus.jmx/jmx_prometheus_javaagent@" + agentVersion,
		"hashes": []object{{"alg": "SHA-256", "content": agentSHA256}},
	}
}
