//go:build e2e

package e2e

import "testing"

// story is something that happens to a cluster. It begins with a healthy one, and leaves one with everything in its ledger.
type story struct {
	name string
	tell func(t *testing.T)
}

// series are stories that share a cluster. None needs another, so each can run alone.
type series struct {
	cluster *testCluster
	stories []story
	// end, if set, checks the cluster after its last story.
	end func(t *testing.T)
}

func (c *testCluster) series(stories ...story) series { return series{cluster: c, stories: stories} }

func (s series) endingWith(end func(t *testing.T)) series {
	s.end = end
	return s
}

// tell starts a cluster and tells its stories. After one has failed, it starts another cluster for the rest.
func tell(t *testing.T, begin func(t *testing.T) series) {
	for told, isOver := 0, false; !isOver; {
		isOver = true // also if the cluster does not start
		t.Run("Cluster", func(t *testing.T) {
			s := begin(t)
			for _, next := range s.stories[told:] {
				if told++; !s.cluster.tellOne(t, next) {
					isOver = told == len(s.stories)
					return
				}
			}
			if s.end != nil {
				s.end(t)
			}
		})
	}
}

// tellOne runs a story as a subtest, and reports whether it has passed.
func (c *testCluster) tellOne(t *testing.T, s story) bool {
	return t.Run(s.name, func(t *testing.T) {
		func() {
			defer c.undoFaults()
			defer collectIfFailed(t, c.namespace) // as it has failed, and not as it is healed
			s.tell(t)
		}()
		if !t.Failed() {
			c.waitReady(t, patience)
			c.ledger.verify(t, c)
		}
	})
}

func (c *testCluster) undoFaults() {
	for _, undo := range c.undo {
		undo()
	}
	c.undo = nil
}

// inOrder is a story whose chapters each need the one before.
func (c *testCluster) inOrder(name string, chapters ...story) story {
	return story{name, func(t *testing.T) {
		for _, chapter := range chapters {
			if !c.tellOne(t, chapter) {
				return
			}
		}
	}}
}

// together is a story of several that do not disturb one another and are told at the same time.
func together(name string, stories ...story) story {
	return story{name, func(t *testing.T) {
		// This inner Run returns when all of them have ended.
		t.Run("Together", func(t *testing.T) {
			for _, s := range stories {
				t.Run(s.name, func(t *testing.T) { t.Parallel(); s.tell(t) })
			}
		})
	}}
}
