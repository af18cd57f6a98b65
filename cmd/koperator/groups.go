package main

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"koperator.dev/koperator/cmd/koperator/internal/access"
	"koperator.dev/koperator/cmd/koperator/internal/groups"
	"koperator.dev/koperator/internal/reconcile"
)

func groupsCommand(k *kubernetes) *cobra.Command {
	command := &cobra.Command{
		Use:   "groups [GROUP]",
		Short: "Show groups by their lag, or one group's partitions and members",
		Long: `Show all groups that you can see, with the largest lag first. With a name, show that group's
partitions and the Pod that reads each. AGE estimates how long the oldest unread record has waited.`,
		Example: "  kubectl koperator groups\n  kubectl koperator groups pay.billing\n  kubectl koperator groups -o json",
		Args:    cobra.MaximumNArgs(1),
	}
	format := outputFlag(command)
	return k.withLogin(command, func(ctx context.Context, l *login, args []string) error {
		if len(args) == 0 {
			return l.listGroups(ctx, format.value)
		}
		return l.showGroup(ctx, args[0], format.value)
	})
}

// eachClient works with every client, also after an error.
func eachClient(clients []*kgo.Client, work func(*kgo.Client) error) error {
	var working errgroup.Group
	working.SetLimit(8)
	for _, client := range clients {
		working.Go(func() error { return work(client) })
	}
	return working.Wait()
}

// listGroups shows what it could read before it reports an error.
func (l *login) listGroups(ctx context.Context, format string) error {
	clients, err := l.clients(ctx)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	byName := map[string]*groups.Group{}
	failure := eachClient(clients, func(client *kgo.Client) error {
		found, err := groups.New(client).List(ctx, l.clock.Now())
		mu.Lock()
		defer mu.Unlock()
		for _, g := range found {
			if known := byName[g.Name]; known == nil || len(g.Partitions) > len(known.Partitions) {
				byName[g.Name] = g
			}
		}
		return err
	})
	if failure != nil && len(byName) == 0 {
		return failure
	}
	all := slices.AppendSeq([]*groups.Group{}, maps.Values(byName))
	groups.SortByLag(all)
	l.findPods(ctx, all...)
	if err := l.printGroups(all, format); err != nil {
		return err
	}
	return failure
}

func (l *login) printGroups(all []*groups.Group, format string) error {
	if format == formatJSON {
		return printJSON(l.out, all)
	}
	if len(all) == 0 {
		l.note("No groups. Kafka creates one when its first member joins.")
		return nil
	}
	var rows [][]string
	for _, g := range all {
		rows = append(rows, []string{g.Name, g.Type, g.State, countOf(g.Lag), ageOf(g.Backlog), labelsOf(g.Members, 2)})
	}
	return printTable(l.out, "GROUP TYPE STATE LAG AGE MEMBERS", rows)
}

func (l *login) showGroup(ctx context.Context, name, format string) error {
	client, err := l.client(ctx, access.DescribeGroup.On(name))
	if err != nil {
		return err
	}
	kafka := groups.New(client)
	g, err := kafka.Get(ctx, name)
	if err != nil {
		return err
	}
	failure := kafka.Measure(ctx, l.clock.Now(), g)
	l.findPods(ctx, g)
	if err := l.printGroup(g, format); err != nil {
		return err
	}
	return failure
}

func (l *login) printGroup(g *groups.Group, format string) error {
	if format == formatJSON {
		return printJSON(l.out, g)
	}
	if err := l.printGroups([]*groups.Group{g}, format); err != nil {
		return err
	}
	var rows [][]string
	for _, p := range g.Partitions {
		rows = append(rows, []string{p.Topic, fmt.Sprint(p.Partition), offsetOf(p.Offset), countOf(p.End), countOf(p.Lag), ageOf(p.Backlog), labelsOf(p.Members, 3)})
	}
	fmt.Fprintln(l.out)
	return printTable(l.out, "TOPIC PARTITION OFFSET END LAG AGE MEMBER", rows)
}

func countOf(count *int64) string {
	if count == nil {
		return ""
	}
	return fmt.Sprint(*count)
}

func offsetOf(offset int64) string {
	if offset < 0 {
		return ""
	}
	return fmt.Sprint(offset)
}

func ageOf(b groups.Backlog) string {
	if b.AgeSeconds == nil || b.Lag == nil || *b.Lag == 0 {
		return ""
	}
	return "~" + duration.ShortHumanDuration(time.Duration(*b.AgeSeconds)*time.Second)
}

func labelsOf(members []*groups.Member, most int) string {
	var labels []string
	for _, m := range members {
		labels = append(labels, m.Label())
	}
	slices.Sort(labels)
	return reconcile.List(slices.Compact(labels), most)
}

// findPods names the Pod of each member by its address. A member that it cannot find keeps its client ID and host.
func (l *login) findPods(ctx context.Context, all ...*groups.Group) {
	if !slices.ContainsFunc(all, func(g *groups.Group) bool { return len(g.Members) > 0 }) {
		return
	}
	list, running := &corev1.PodList{}, client.MatchingFields{"status.phase": string(corev1.PodRunning)}
	err := l.List(ctx, list, running)
	if apierrors.IsForbidden(err) {
		err = l.List(ctx, list, running, client.InNamespace(l.namespace))
	}
	if err != nil {
		l.note("Members are shown without their Pods: " + err.Error())
	}
	pods := podsByAddress(list.Items)
	for _, g := range all {
		for _, m := range g.Members {
			address, _ := netip.ParseAddr(strings.Trim(m.Host, "[]")) // an invalid one finds no Pod
			m.Pod = pods[address]
		}
	}
}

// podsByAddress leaves out Pods on the host's network, which share their address.
func podsByAddress(pods []corev1.Pod) map[netip.Addr]string {
	names := map[netip.Addr]string{}
	for _, pod := range pods {
		for _, ip := range pod.Status.PodIPs {
			if address, err := netip.ParseAddr(ip.IP); err == nil && !pod.Spec.HostNetwork {
				names[address] = pod.Namespace + "/" + pod.Name
			}
		}
	}
	return names
}
