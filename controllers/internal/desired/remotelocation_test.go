package desired

import "testing"

func TestWhichPropertiesLocateRemoteRecords(t *testing.T) {
	for key, want := range map[string]bool{
		"storage.s3.bucket.name": true, "key.prefix": true, "key.prefix.mask": false, "storage.s3.endpoint.url": true, "storage.backend.class": true,
		"storage.azure.account.name": true, "storage.azure.container.name": true, "storage.gcs.bucket.name": true, "storage.root": true, "dir": true,
		"chunk.size": false, "storage.s3.region": false, "fetch.chunk.cache.path": false, "storage.gcs.credentials.path": false,
		"storage.s3.path.style.access.enabled": false, "storage.azure.account.key": false, "storage.aws.access.key.id": false,
	} {
		if got := len(remoteLocationIn(map[string]string{storageManagerPrefix + key: "x"})) > 0; got != want {
			t.Errorf("%s: got %t", key, got)
		}
	}
}
