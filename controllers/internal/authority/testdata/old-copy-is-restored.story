- 2032-09  Promote: the current CA expires on 2035-12-30
- 2033-09  Retire: all certificates of the old CA have expired
- 2033-09  MakeNext: nodes and clients must trust the next CA long before it signs
A user restores a copy from 2031:
- 2034-01  Promote: the Secret is an old copy: its CA has been replaced, and nodes 0, 1, 2 trust only the next one
- 2035-01  Retire: all certificates of the old CA have expired
- 2035-01  MakeNext: nodes and clients must trust the next CA long before it signs
- 2039-05  Promote: the current CA expires on 2042-08-28
- 2040-05  Retire: all certificates of the old CA have expired
- 2040-05  MakeNext: nodes and clients must trust the next CA long before it signs
And the same one again, when no node trusts any of its CAs any more:
- 2040-08  Refuse: the CA in the Secret is not the one that nodes 0, 1, 2 trust: restore the latest copy, or switch to this CA by setting spec.stopped until all Pods are gone
