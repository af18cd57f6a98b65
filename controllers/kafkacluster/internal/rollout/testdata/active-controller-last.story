Given the controllers 0 (active), 1, 2 and the brokers 100, 101, 102.
Given that controller 1 is the active one instead.
When every node needs a restart:
pass   1: restart controller 0: configuration 1 instead of 0.
          controller 2 waits, Queued: controller 0 is restarted first.
          controller 1 waits, ActiveControllerLast: controller 1 is the active controller and comes after controller 0.
          broker 100, broker 101, broker 102 wait, ControllersFirst: controller 0 comes before the brokers.
pass   2: controller 2, controller 1, broker 100, broker 101, broker 102 wait, RestartInProgress: controller 0 is not back yet.
          controller 0 is ready.
pass   3: restart controller 2: configuration 1 instead of 0.
          controller 1 waits, ActiveControllerLast: controller 1 is the active controller and comes after controller 2.
          broker 100, broker 101, broker 102 wait, ControllersFirst: controller 2 comes before the brokers.
pass   4: controller 1, broker 100, broker 101, broker 102 wait, RestartInProgress: controller 2 is not back yet.
          controller 2 is ready.
pass   5: restart controller 1: configuration 1 instead of 0.
          broker 100, broker 101, broker 102 wait, ControllersFirst: controller 1 comes before the brokers.
pass   6: broker 100, broker 101, broker 102 wait, RestartInProgress: controller 1 is not back yet.
          controller 1 is ready.
pass   7: restart broker 100: configuration 1 instead of 0.
          broker 101, broker 102 wait, Queued: broker 100 is restarted first.
pass   8: broker 101, broker 102 wait, RestartInProgress: broker 100 is not back yet.
          broker 100 is ready.
pass   9: restart broker 101: configuration 1 instead of 0.
          broker 102 waits, Queued: broker 101 is restarted first.
pass  10: broker 102 waits, RestartInProgress: broker 101 is not back yet.
          broker 101 is ready.
pass  11: restart broker 102: configuration 1 instead of 0.
          broker 102 is ready.
The rollout is over after 12 passes.
