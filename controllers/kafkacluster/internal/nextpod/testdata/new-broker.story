Given a new broker with an invalid property.
- Wait: its first start needs a usable spec.
When the property is corrected in a paused cluster:
- Wait: the node is new, and spec.paused is true.
When the pause ends, and its PVCs exist:
- CreateFromSpec: it has no previous configuration.
