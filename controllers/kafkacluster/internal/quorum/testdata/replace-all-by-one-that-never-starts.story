Given the voters 0a (leader), 1a, 2a. 0a is controller 0 with the directory a.
When all controllers are replaced by 3, which never starts:
- Wait (Replacement): controller 0 stays a voter until all controllers in the spec are voters (missing: 3).
- Wait (Replacement): controller 1 stays a voter until all controllers in the spec are voters (missing: 3).
- Wait (Replacement): controller 2 stays a voter until all controllers in the spec are voters (missing: 3).
- Wait (NotReady): controller 3 becomes a voter once its Pod is ready.
Then the voters are 0a (leader), 1a, 2a.
