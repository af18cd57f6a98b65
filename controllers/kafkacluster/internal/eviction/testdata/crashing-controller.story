Given a crash-looping controller on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of controller 2 is exempt.
When a second controller crashes, which ends the quorum:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
When ten minutes have passed:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of controller 2 is exempt.
