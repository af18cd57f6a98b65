package report

import "koperator.dev/koperator/controllers/internal/checkpoint"

func (r *report) checkMetadata() verdict {
	if !r.Checkpoint.Blocks(r.Resource) {
		return verdict{}
	}
	return verdict{checkpoint.ReasonLost, r.Checkpoint.Advice(r.Resource)}
}
