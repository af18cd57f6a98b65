package v1beta1

// Authorization configures client permissions.
//
// +kubebuilder:validation:XValidation:rule="!self.?allowAll.orValue(false) || !has(self.authorizer) || self.authorizer.?supportsACLs.orValue(false)",fieldPath=".allowAll",message="allowAll works through ACLs, which this authorizer ignores: remove allowAll or authorizer"
type Authorization struct {
	// Principals that bypass all ACLs, such as User:payments.admin. Koperator adds itself and the Kafka nodes. Changing
	// the list triggers a rolling restart.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=300
	// +kubebuilder:validation:items:XValidation:rule="self.matches('^User:[^ ;][^;]*$')",message="a principal is User:NAME, such as User:payments.admin, without ';'"
	// +listType=set
	// +optional
	SuperUsers []string `json:"superUsers,omitempty"`

	// Deletes the allow-all ACLs that Koperator creates when it enables authorization on a cluster that ran without it.
	// Give every client its own ACLs first.
	// +optional
	RemoveTransitionRules bool `json:"removeTransitionRules,omitempty"`

	// A custom authorizer, such as OPA's or Keycloak's, instead of Kafka's StandardAuthorizer. It must honor super.users.
	// +optional
	Authorizer *Authorizer `json:"authorizer,omitempty"`

	// Class that derives principals on client listeners (principal.builder.class), from the Kafka image or spec.plugins.
	// +optional
	PrincipalBuilderClass JavaClass `json:"principalBuilderClass,omitempty"`

	// Allows every client every operation, including administration, through allow-all ACLs. Unsetting it deletes those
	// ACLs. Neither change restarts anything. It takes precedence over removeTransitionRules.
	// +optional
	AllowAll bool `json:"allowAll,omitempty"`
}

// Authorizer is a custom authorizer. Set its properties in spec.config.
type Authorizer struct {
	// Class of the authorizer, from the Kafka image or spec.plugins.
	// +required
	ClassName JavaClass `json:"className"`

	// Set it if the authorizer also stores and enforces Kafka's ACLs. Otherwise, the permissions of KafkaUsers have no
	// effect, and their status says so.
	// +optional
	SupportsACLs bool `json:"supportsACLs,omitempty"`
}
