package v1beta1

// Authorization configures client permissions.
type Authorization struct {
	// Principals that bypass all ACLs, such as User:payments.admin. Koperator adds itself and the Kafka nodes. Changing
	// the list triggers a rolling restart.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=300
	// +kubebuilder:validation:items:XValidation:rule="self.matches('^User:[^ ;][^;]*$')",message="a principal is User:NAME, such as User:payments.admin, without ';'"
	// +listType=set
	// +optional
	SuperUsers []string `json:"superUsers,omitempty"`

	// Deletes the allow-all ACLs that Koperator creates when it enables authorization on a cluster that ran without it,
	// under an earlier Koperator version. Give every client its own ACLs first.
	// +optional
	RemoveTransitionRules bool `json:"removeTransitionRules,omitempty"`
}
