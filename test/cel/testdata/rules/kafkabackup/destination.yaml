# Where a backup is stored.

- rule: set either s3 or volume
  at: [/spec/destination]
  accepted:
  - name: s3
  - name: volume
    create: {s3: null, volume: {claimName: backup}}
  refused:
  - name: neither
    create: {s3: null}
  - name: both
    create: {volume: {claimName: backup}}

- rule: required
  at: [/spec/destination/s3/bucket]
  accepted:
  - name: a value
  refused:
  - name: none
    create: {.: null}

- rule: maxLength
  at: [/spec/destination/s3/bucket]
  accepted:
  - name: 63
    create: {.: '{{repeat 63 "a"}}'}
  refused:
  - name: 64
    create: {.: '{{repeat 64 "a"}}'}

- rule: bucket must be only
  at: [/spec/destination/s3/bucket]
  accepted:
  - name: three letters
    create: {.: abc}
  - name: dots
    create: {.: backups.example.com}
  refused:
  - name: a URL
    create: {.: "s3://backups"}
  - name: a path
    create: {.: backups/orders}
  - name: a trailing slash
    create: {.: backups/}
  - name: an ARN
    create: {.: "arn:aws:s3:::backups"}
  - name: capitals
    create: {.: Backups}
  - name: empty
    create: {.: ""}

- rule: endpoint must be
  at: [/spec/destination/s3/endpoint]
  accepted:
  - name: HTTPS
    create: {.: "https://s3.example.com"}
  - name: a port and a trailing slash
    create: {.: "http://s3.storage.svc:9000/"}
  - name: IPv6
    create: {.: "http://[fd00::1]:9000"}
  refused:
  - name: no scheme
    create: {.: s3.example.com}
  - name: the bucket
    create: {.: "https://s3.example.com/backups"}
  - name: credentials
    create: {.: "https://key:secret@s3.example.com"}
  - name: a trailing space
    create: {.: "https://s3.example.com "}

- rule: maxLength
  at: [/spec/destination/s3/endpoint]
  accepted:
  - name: 512
    create: {.: 'https://{{repeat 504 "a"}}'}
  refused:
  - name: 513
    create: {.: 'https://{{repeat 505 "a"}}'}

- rule: maxLength
  at: [/spec/destination/s3/region]
  accepted:
  - name: 64
    create: {.: '{{repeat 64 "a"}}'}
  refused:
  - name: 65
    create: {.: '{{repeat 65 "a"}}'}

- rule: maxLength
  at: [/spec/destination/s3/secretName, /spec/destination/s3/serviceAccountName]
  accepted:
  - name: 253
    create: {.: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {.: '{{repeat 254 "a"}}'}

- rule: maxLength
  at: [/spec/destination/s3/prefix]
  accepted:
  - name: 256
    create: {.: '{{repeat 256 "a"}}'}
  refused:
  - name: 257
    create: {.: '{{repeat 257 "a"}}'}

- rule: a path has only
  at: [/spec/destination/s3/prefix]
  accepted:
  - name: two levels
    create: {.: kafka/env=prod.v1}
  - name: slashes at both ends
    create: {.: /kafka/orders/}
  - name: the root
    create: {.: /}
  - name: empty
    create: {.: ""}
  refused:
  - name: a URL
    create: {.: "s3://backups/orders"}
  - name: a double slash
    create: {.: kafka//orders}
  - name: a space
    create: {.: my orders}
  - name: the parent
    create: {.: kafka/../orders}

- rule: a path has only
  at: [/spec/destination/volume/path]
  accepted:
  - name: slashes at both ends
    create: {/spec/destination: {volume: {claimName: backup}}, .: /kafka/orders/}
  refused:
  - name: the parent
    create: {/spec/destination: {volume: {claimName: backup}}, .: ../orders}
  - name: the current directory
    create: {/spec/destination: {volume: {claimName: backup}}, .: ./orders}

- rule: maxLength
  at: [/spec/destination/volume/path]
  accepted:
  - name: 256
    create: {/spec/destination: {volume: {claimName: backup}}, .: '{{repeat 256 "a"}}'}
  refused:
  - name: 257
    create: {/spec/destination: {volume: {claimName: backup}}, .: '{{repeat 257 "a"}}'}

- rule: required
  at: [/spec/destination/volume/claimName]
  accepted:
  - name: a value
    create: {/spec/destination: {volume: {claimName: backup}}, .: backup}
  refused:
  - name: none
    create: {/spec/destination: {volume: {claimName: backup}}, .: null}

- rule: minLength
  at: [/spec/destination/volume/claimName]
  accepted:
  - name: one letter
    create: {/spec/destination: {volume: {claimName: backup}}, .: a}
  refused:
  - name: empty
    create: {/spec/destination: {volume: {claimName: backup}}, .: ""}

- rule: maxLength
  at: [/spec/destination/volume/claimName]
  accepted:
  - name: 253
    create: {/spec/destination: {volume: {claimName: backup}}, .: '{{repeat 253 "a"}}'}
  refused:
  - name: 254
    create: {/spec/destination: {volume: {claimName: backup}}, .: '{{repeat 254 "a"}}'}

- rule: enum
  at: [/spec/destination/s3/serverSideEncryption]
  accepted:
  - name: keys of S3
    create: {.: AES256}
  - name: KMS
    create: {.: "aws:kms"}
  refused:
  - name: the name in the console
    create: {.: SSE-KMS}

- rule: kmsKeyID needs
  at: [/spec/destination/s3]
  accepted:
  - name: with KMS
    create: {serverSideEncryption: "aws:kms", kmsKeyID: alias/backup}
  refused:
  - name: alone
    create: {kmsKeyID: alias/backup}

- rule: maxLength
  at: [/spec/destination/s3/kmsKeyID]
  accepted:
  - name: 2048
    create: {/spec/destination/s3/serverSideEncryption: "aws:kms", .: '{{repeat 2048 "a"}}'}
  refused:
  - name: 2049
    create: {/spec/destination/s3/serverSideEncryption: "aws:kms", .: '{{repeat 2049 "a"}}'}
