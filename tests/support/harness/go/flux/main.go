// Applies and awaits, or prunes, the manifests on standard input with the library of Flux's kustomize-controller.
// Usage: flux KUBECONFIG apply|force|prune
package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"time"

	"github.com/fluxcd/cli-utils/pkg/kstatus/polling"
	"github.com/fluxcd/pkg/ssa"
	"github.com/fluxcd/pkg/ssa/utils"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	api := must(client.New(must(clientcmd.BuildConfigFromFlags("", os.Args[1])), client.Options{}))
	poller := polling.NewStatusPoller(api, api.RESTMapper(), polling.Options{})
	manager := ssa.NewResourceManager(api, poller, ssa.Owner{Field: "kustomize-controller", Group: "kustomize.toolkit.fluxcd.io"})
	objects := must(utils.ReadObjects(os.Stdin))
	if os.Args[2] == "prune" {
		options := ssa.DefaultDeleteOptions()
		options.Exclusions = map[string]string{"kustomize.toolkit.fluxcd.io/prune": "disabled"}
		fmt.Println(must(manager.DeleteAll(context.Background(), objects, options)))
		return
	}
	options := ssa.DefaultApplyOptions()
	options.Force = os.Args[2] == "force"
	// The controller undoes edits by every field manager whose name starts with "kubectl".
	for _, operation := range []metav1.ManagedFieldsOperationType{"Apply", "Update"} {
		options.Cleanup.FieldManagers = append(options.Cleanup.FieldManagers, ssa.FieldManager{Name: "kubectl", OperationType: operation})
	}
	changes := must(manager.ApplyAllStaged(context.Background(), objects, options))
	wait := ssa.WaitOptions{Interval: time.Second, Timeout: 2 * time.Minute, FailFast: true}
	fmt.Println(must(changes, manager.WaitForSet(changes.ToObjMetadataSet(), wait)))
}
