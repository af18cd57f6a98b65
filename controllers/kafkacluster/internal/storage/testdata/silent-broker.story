Given an empty volume of a broker that does not say what is in its log directories.
- Keep (LogDirsUnknown): volume b stays until broker 7 reports what is in its log directories. If it has never run with this volume, and cannot, delete the PVC and the Pod.
