// Drives a server through HashiCorp's unmodified Go client, github.com/hashicorp/vault/api. Started by ../go-api.ts,
// inside the module that test/servers/vault/go.mod describes. Exits with a message at the first unexpected response.
package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/vault/api"
)

func main() {
	config := api.DefaultConfig()
	config.Address = os.Args[1]
	config.MaxRetries = 0
	client, err := api.NewClient(config)
	must(err)
	ctx := context.Background()

	made, err := client.Sys().InitWithContext(ctx, &api.InitRequest{SecretShares: 3, SecretThreshold: 2})
	must(err)
	for _, key := range made.Keys[:2] {
		_, err = client.Sys().UnsealWithContext(ctx, key)
		must(err)
	}
	client.SetToken(made.RootToken)
	status, err := client.Sys().SealStatusWithContext(ctx)
	must(err)
	expect(!status.Sealed && status.T == 2 && status.N == 3, "seal-status")
	expect(becomesActive(ctx, client), "health")

	must(client.Sys().MountWithContext(ctx, "secret", &api.MountInput{Type: "kv", Options: map[string]string{"version": "2"}}))
	kv := client.KVv2("secret")
	// A new mount rejects requests for a moment.
	for try := 0; try < 100; try++ {
		_, err = kv.Put(ctx, "app/db", map[string]interface{}{"colour": "blue"})
		if err == nil || !strings.Contains(err.Error(), "Upgrading from non-versioned") {
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	must(err)
	_, err = kv.Patch(ctx, "app/db", map[string]interface{}{"size": "7"})
	must(err)
	read, err := kv.Get(ctx, "app/db")
	must(err)
	expect(read.Data["colour"] == "blue" && read.Data["size"] == "7" && read.VersionMetadata.Version == 2, "kv get")
	_, err = kv.Put(ctx, "app/db", map[string]interface{}{}, api.WithCheckAndSet(1))
	expect(hasStatus(err, http.StatusBadRequest), "kv put with an old version")
	_, err = kv.Get(ctx, "app/none")
	expect(errors.Is(err, api.ErrSecretNotFound), "kv get of nothing")
	listed, err := client.Logical().ListWithContext(ctx, "secret/metadata/app")
	must(err)
	expect(fmt.Sprint(listed.Data["keys"]) == "[db]", "list")

	must(client.Sys().PutPolicyWithContext(ctx, "app", `path "secret/data/app/*" { capabilities = ["read"] }`))
	must(client.Sys().EnableAuthWithOptionsWithContext(ctx, "approle", &api.EnableAuthOptions{Type: "approle"}))
	logical := client.Logical()
	_, err = logical.WriteWithContext(ctx, "auth/approle/role/app", map[string]interface{}{"token_policies": "app", "token_ttl": "20m"})
	must(err)
	role, err := logical.ReadWithContext(ctx, "auth/approle/role/app/role-id")
	must(err)
	secret, err := logical.WriteWithContext(ctx, "auth/approle/role/app/secret-id", nil)
	must(err)
	login, err := logical.WriteWithContext(ctx, "auth/approle/login", map[string]interface{}{
		"role_id": role.Data["role_id"], "secret_id": secret.Data["secret_id"],
	})
	must(err)
	expect(login.Auth.LeaseDuration == 1200 && login.Auth.Renewable, "login")
	app, err := client.Clone()
	must(err)
	app.SetToken(login.Auth.ClientToken)
	_, err = app.KVv2("secret").Get(ctx, "app/db")
	must(err)
	_, err = app.KVv2("secret").Put(ctx, "app/db", map[string]interface{}{})
	expect(hasStatus(err, http.StatusForbidden), "a write that the policy denies")
	renewed, err := app.Auth().Token().RenewSelfWithContext(ctx, 600)
	must(err)
	expect(renewed.Auth.LeaseDuration == 600, "renew-self")

	client.SetWrappingLookupFunc(func(operation, path string) string { return "60s" })
	wrapped, err := logical.ReadWithContext(ctx, "secret/data/app/db")
	must(err)
	client.SetWrappingLookupFunc(nil)
	opened, err := logical.UnwrapWithContext(ctx, wrapped.WrapInfo.Token)
	must(err)
	expect(opened.Data["data"] != nil, "unwrap")
	_, err = logical.UnwrapWithContext(ctx, wrapped.WrapInfo.Token)
	expect(hasStatus(err, http.StatusBadRequest), "unwrap for the second time")

	peers, err := client.Sys().RaftAutopilotStateWithContext(ctx)
	must(err)
	expect(peers.Leader != "" && len(peers.Voters) == 1, "autopilot state")
	var snapshot bytes.Buffer
	must(client.Sys().RaftSnapshotWithContext(ctx, &snapshot))
	expect(snapshot.Len() > 1000, "snapshot")
	_, err = logical.WriteWithContext(ctx, "secret/data/later", map[string]any{"data": map[string]any{"n": 1}})
	must(err)
	must(client.Sys().RaftSnapshotRestoreWithContext(ctx, &snapshot, false))
	expect(isDeleted(ctx, logical, "secret/data/later"), "a restore removes later writes")

	must(app.Auth().Token().RevokeSelfWithContext(ctx, ""))
	_, err = app.Auth().Token().LookupSelfWithContext(ctx)
	expect(hasStatus(err, http.StatusForbidden), "lookup-self of a revoked token")
	must(client.Sys().SealWithContext(ctx))
	_, err = logical.ReadWithContext(ctx, "secret/data/app/db")
	expect(hasStatus(err, http.StatusServiceUnavailable), "a read of a sealed server")
}

// A restore is applied a moment after its response.
func isDeleted(ctx context.Context, logical *api.Logical, path string) bool {
	for try := 0; try < 300; try++ {
		found, err := logical.ReadWithContext(ctx, path)
		if err == nil && found == nil {
			return true
		}
		time.Sleep(100 * time.Millisecond)
	}
	return false
}

// An election takes some seconds.
func becomesActive(ctx context.Context, client *api.Client) bool {
	for try := 0; try < 300; try++ {
		health, err := client.Sys().HealthWithContext(ctx)
		must(err)
		if health.Initialized && !health.Sealed && !health.Standby {
			return true
		}
		time.Sleep(100 * time.Millisecond)
	}
	return false
}

func hasStatus(err error, status int) bool {
	var response *api.ResponseError
	return errors.As(err, &response) && response.StatusCode == status
}

func must(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func expect(right bool, what string) {
	if !right {
		fmt.Fprintln(os.Stderr, "not as it should be: "+what)
		os.Exit(1)
	}
}
