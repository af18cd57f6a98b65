Given a crash-looping broker whose PVC requests more space.
- Keep: another Pod would do no better.
When the volume has been expanded:
- Replace: a volume has grown.
