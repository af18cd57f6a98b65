Given the only controller and a broker on a cordoned worker node.
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of broker 102 is exempt.
When the broker is shutting down:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
When it serves on another worker node:
- The budgets allow 0 of the brokers and 0 of the controllers to be evicted.
- The Pod of controller 0 is exempt.
