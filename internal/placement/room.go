package placement

import "fmt"

// Capacity is the total size of the brokers' volumes that have not failed.
func Capacity(brokers []Broker) (bytes float64) {
	for _, b := range brokers {
		for _, v := range b.Volumes {
			if !v.Failed {
				bytes += float64(v.Capacity)
			}
		}
	}
	return bytes
}

// WhyNoRoom says why no plan can put bytes on the brokers, which it calls who; empty if one might. Unlike Make, it applies to any
// engine, and counts brokers that are down.
func WhyNoRoom(bytes float64, brokers []Broker, who string, maxUtilization float64) string {
	const gibibyte = 1 << 30
	room := Capacity(brokers) * maxUtilization
	if room == 0 || bytes <= room {
		return ""
	}
	return fmt.Sprintf("%.1f GiB, but %s can hold %.1f GiB (%.0f%% of their volumes): expand the volumes (or free space on their disk, if they share one), or add or keep a broker",
		bytes/gibibyte, who, room/gibibyte, 100*maxUtilization)
}
