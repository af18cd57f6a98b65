Given the voters 0a (leader), 1a, 2a. 0a is controller 0 with the directory a.
When the quorum is unreachable, and 3 is added:
- Wait (QuorumUnknown): the metadata quorum is unreachable, so its voters are unknown.
Then the voters are 0a (leader), 1a, 2a.
