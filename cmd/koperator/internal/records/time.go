package records

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

var (
	zonedLayouts = []string{"15:04:05Z07:00", "15:04Z07:00", "15:04:05Z0700", "15:04:05Z07", "15:04:05 Z0700", "15:04:05 Z07:00"}
	localLayouts = []string{"15:04:05", "15:04"}
)

// ParseZonedTime reads a date and time that has its zone.
func ParseZonedTime(text string) (time.Time, bool) {
	return parseDateAndTime(text, zonedLayouts, time.UTC)
}

func parseDateAndTime(text string, layouts []string, zone *time.Location) (time.Time, bool) {
	text = strings.ToUpper(strings.TrimSpace(text))
	if bare, isUTC := strings.CutSuffix(text, " UTC"); isUTC {
		text = bare + "Z"
	}
	for _, clock := range layouts {
		for _, date := range []string{"2006-01-02T", "2006-01-02 "} {
			if at, err := time.ParseInLocation(date+clock, text, zone); err == nil && !at.IsZero() {
				return at, true
			}
		}
	}
	return time.Time{}, false
}

// ParseTime reads a moment in the past: an age, a time of today, or a date. Without a zone, it takes that of now.
func ParseTime(text string, now time.Time) (time.Time, error) {
	at, isValid := parseMoment(strings.TrimSpace(text), now)
	if !isValid || at.UnixMilli() < 0 {
		return time.Time{}, fmt.Errorf("%q is not a time: write an age such as 90m or 2d, a time of today such as 09:00, or a date such as 2027-03-01T09:00:00Z", text)
	}
	if at.After(now) {
		return time.Time{}, fmt.Errorf("%q means %s, which is in the future: add the date or the zone", text, at.Format(time.RFC3339))
	}
	return at, nil
}

func parseMoment(text string, now time.Time) (time.Time, bool) {
	if age, err := time.ParseDuration(text); err == nil {
		return now.Add(-age.Abs()), true
	}
	if number, isDays := strings.CutSuffix(text, "d"); isDays {
		days, err := strconv.ParseUint(strings.TrimPrefix(number, "-"), 10, 16)
		return now.AddDate(0, 0, -int(days)), err == nil
	}
	for _, whole := range []string{text, now.Format(time.DateOnly) + " " + text, text + " 00:00"} {
		if at, isValid := ParseZonedTime(whole); isValid {
			return at, true
		}
		if at, isValid := parseDateAndTime(whole, localLayouts, now.Location()); isValid {
			return at, true
		}
	}
	return time.Time{}, false
}
