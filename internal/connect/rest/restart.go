package rest

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"

	"koperator.dev/koperator/internal/connect"
)

// Status has the states of a connector and its tasks.
type Status struct {
	Connector connect.Instance   `json:"connector"`
	Tasks     []connect.Instance `json:"tasks"`
}

// Status reads those of one connector, with every stack trace.
func (c *Client) Status(ctx context.Context, name string) (status Status, _ error) {
	err := c.read(ctx, pathOf(name, "/status"), func(body io.Reader) error {
		return json.NewDecoder(body).Decode(&status) // only the plugin calls this, so the limit on bytes is enough
	})
	return status, err
}

// RestartAll restarts a connector and all its tasks. It returns before they stop (KIP-745).
func (c *Client) RestartAll(ctx context.Context, name string) error {
	return c.call(ctx, http.MethodPost, pathOf(name, "/restart?includeTasks=true"), nil, nil)
}

// RestartTask returns once the task has stopped. A failed one keeps that state until it has started again.
func (c *Client) RestartTask(ctx context.Context, name string, id int) error {
	return c.call(ctx, http.MethodPost, pathOf(name, fmt.Sprintf("/tasks/%d/restart", id)), nil, nil)
}
