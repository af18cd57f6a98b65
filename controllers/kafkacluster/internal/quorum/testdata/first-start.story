Given the voters 0a (leader), 1a, 2a. 0a is controller 0 with the directory a.
Given that the first start is not over.
- Wait (FirstStart): the cluster is still bootstrapping, so it keeps its initial voters.
Then the voters are 0a (leader), 1a, 2a.
