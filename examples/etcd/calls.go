// The calls to etcd, through its own gRPC client. `pitchpole new --client go` writes the rest of the program.
package main

import (
	"context"
	"encoding/json"
	"fmt"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

type connection struct {
	*clientv3.Client
}

func connect(ctx context.Context, address string) (*connection, error) {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
	return &connection{client}, err
}

func (c *connection) close() { c.Close() }

// No error is marked as definite, because etcd may apply a request whose answer it has given up.
func (c *connection) perform(ctx context.Context, r request) (any, error) {
	switch r.Action {
	case "read":
		got, err := c.Get(ctx, r.Key)
		if err != nil || len(got.Kvs) == 0 {
			return nil, err
		}
		return json.RawMessage(got.Kvs[0].Value), nil
	case "write":
		_, err := c.Put(ctx, r.Key, string(r.Input))
		return nil, err
	case "status":
		// `c.Status` would open another connection for each call.
		status, err := pb.NewMaintenanceClient(c.ActiveConnection()).Status(ctx, &pb.StatusRequest{})
		if err != nil {
			return nil, err
		}
		return map[string]any{"leads": status.Leader == status.Header.MemberId, "term": status.RaftTerm}, nil
	}
	return nil, unexpected(fmt.Errorf("calls.go has no action %q", r.Action))
}
