Given a controller that the spec no longer has.
- Keep (Voter): controller 7 stays until it has left the metadata quorum.
When it votes no more:
- DeletePod (Empty).
- Wait (Stopping): node 7 is stopping.
- DeleteClaims (Empty).
- Done (Empty).
