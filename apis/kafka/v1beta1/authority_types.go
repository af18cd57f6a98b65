package v1beta1

// CertificateAuthority is the certificate authority (CA) that signs a cluster's certificates.
// +kubebuilder:validation:XValidation:rule="has(self.secretName) != has(self.issuerRef)",message="certificateAuthority needs either secretName, for a CA in a Secret, or issuerRef, for one that cert-manager issues"
type CertificateAuthority struct {
	// Name of a Secret with the CA's certificate (tls.crt) and private key (tls.key). If you replace the CA in the
	// Secret, Koperator rotates all certificates in stages and accepts clients of both CAs for a year.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +optional
	SecretName string `json:"secretName,omitempty"`
	// The cert-manager issuer that signs the cluster's CA. It must be allowed to sign CA certificates. cert-manager
	// also renews the CA.
	// +optional
	IssuerRef *IssuerReference `json:"issuerRef,omitempty"`
}

// IssuerReference identifies a cert-manager issuer, like a Certificate's issuerRef.
type IssuerReference struct {
	// Name of the issuer.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +required
	Name string `json:"name"`
	// Issuer (in the cluster's namespace), ClusterIssuer, or the kind of an external issuer.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:default=Issuer
	// +optional
	Kind string `json:"kind,omitempty"`
	// API group of an external issuer.
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:default=cert-manager.io
	// +optional
	Group string `json:"group,omitempty"`
}
