package kafka

import (
	"context"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"crypto/sha512"
	"fmt"
	"runtime"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// iterations is Kafka's minimum. More would slow down every authentication, and protect only guessable passwords.
const iterations = 4096

// revokedIterations marks a revoked password. Credentials are never deleted, and Kafka reports only their iteration count.
const revokedIterations = iterations + 1

// SetPasswords implements Admin.
func (c *userAdmin) SetPasswords(ctx context.Context, passwords []Password) error {
	refused := Refusals{}
	for _, round := range rounds(passwords) {
		for batch := range slices.Chunk(round, maxPasswords) {
			credentials, err := salted(batch)
			if err != nil {
				return fmt.Errorf("setting passwords: %w", err)
			}
			resp, err := c.router.sendIdempotent(ctx, func() kmsg.Request {
				req := kmsg.NewPtrAlterUserSCRAMCredentialsRequest()
				req.Upsertions = credentials
				return req
			})
			if err != nil {
				return fmt.Errorf("setting passwords: %w", err)
			}
			for _, result := range resp.(*kmsg.AlterUserSCRAMCredentialsResponse).Results {
				refused.add(result.User, kafkaError(result.ErrorCode, result.ErrorMessage))
			}
		}
	}
	return refused.orNil()
}

// rounds divides passwords so that each user is in a round once: Kafka refuses two changes of a user in one request.
func rounds(passwords []Password) [][]Password {
	var all [][]Password
	seen := map[string]int{}
	for _, p := range passwords {
		round := seen[p.User]
		seen[p.User]++
		if round == len(all) {
			all = append(all, nil)
		}
		all[round] = append(all[round], p)
	}
	return all
}

// salted makes the credentials that Kafka stores. Each takes milliseconds of a processor.
func salted(passwords []Password) ([]kmsg.AlterUserSCRAMCredentialsRequestUpsertion, error) {
	credentials := make([]kmsg.AlterUserSCRAMCredentialsRequestUpsertion, len(passwords))
	errs := make([]error, len(passwords))
	var workers sync.WaitGroup
	count := runtime.GOMAXPROCS(0)
	for worker := range count {
		workers.Go(func() {
			for i := worker; i < len(passwords); i += count {
				credentials[i], errs[i] = passwords[i].salted()
			}
		})
	}
	workers.Wait()
	return credentials, joined(errs)
}

func (p Password) salted() (kmsg.AlterUserSCRAMCredentialsRequestUpsertion, error) {
	credential := kmsg.NewAlterUserSCRAMCredentialsRequestUpsertion()
	credential.Name, credential.Mechanism, credential.Iterations = p.User, int8(p.Mechanism), iterations
	credential.Salt = make([]byte, 32)
	_, _ = rand.Read(credential.Salt) // which never fails
	size := sha512.Size
	if p.Mechanism == SHA256 {
		size = sha256.Size
	}
	if p.Password == "" {
		credential.Iterations = revokedIterations
		credential.SaltedPassword = make([]byte, size)
		_, _ = rand.Read(credential.SaltedPassword)
		return credential, nil
	}
	var err error
	if p.Mechanism == SHA256 {
		credential.SaltedPassword, err = pbkdf2.Key(sha256.New, p.Password, credential.Salt, iterations, size)
	} else {
		credential.SaltedPassword, err = pbkdf2.Key(sha512.New, p.Password, credential.Salt, iterations, size)
	}
	return credential, err
}
