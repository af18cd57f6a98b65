package certificates

import "testing"

// What ends a broker at its start does not reach it (org.apache.kafka.common.security.JaasConfig).
func TestLoginPattern(t *testing.T) {
	t.Parallel()
	for login, isUsable := range map[string]bool{
		`com.example.Login required;`:                                            true,
		`com.example.Login OPTIONAL a=b c="d e" f='g';`:                          true,
		"com.example.Login required\n  user_team.app=\"it's \\\"quoted\\\"\"\n;": true,
		`com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true keyTab="/etc/kafka.keytab" principal="kafka/host@REALM";`: true,
		`com.example.Login required "user_a@b.c"="d";`: true,
		`com.example.Login required iterations=4096;`:  false, // it reads numbers as something else
		`com.example.Login required user_a=b@c;`:       false,
		`com.example.Login required user_a@b="c";`:     false,
		``:                                             false,
		`com.example.Login required`:                   false,
		`com.example.Login;`:                           false,
		`com.example.Login needed;`:                    false,
		`com.example.Login required a;`:                false,
		`com.example.Login required a=/b;`:             false, // a comment begins with the slash
		`com.example.Login required a="b;`:             false,
		`a.Login required; b.Login required;`:          false, // a listener takes one module
		`KafkaServer { com.example.Login required; };`: false,
	} {
		if jaasPattern.MatchString(login) != isUsable {
			t.Errorf("usable: %t, want %t: %s", !isUsable, isUsable, login)
		}
	}
}

func TestReservedUsers(t *testing.T) {
	t.Parallel()
	for options, want := range map[string]bool{
		`a=b "user_ koperator-admin"="x"`:  true,
		`'user_\40koperator-node' = x`:     true,
		`"\165ser_ koperator-node"=x`:      true,
		`user_a="user_ b" "user_c d"="\\"`: false,
		`"user_CORP\\alice"="'user_ a'=b"`: false,
	} {
		if got := hasReservedUser("a.Login required " + options + ";"); got != want {
			t.Errorf("%s: got %t", options, got)
		}
	}
}
