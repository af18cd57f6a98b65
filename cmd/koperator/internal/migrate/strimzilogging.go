package migrate

import (
	"regexp"
	"slices"
	"strings"

	"koperator.dev/koperator/apis/kafka/v1beta1"
)

var loggerName = regexp.MustCompile(`^[\w.$-]{1,253}$`)

// strimziLogging translates the levels of inline logging, which has the properties of Log4j 1 or 2.
func strimziLogging(f *field) *v1beta1.Logging {
	if f.get("type").peek() != "inline" {
		return nil
	}
	f.get("type").handled = true
	logging, loggers := &v1beta1.Logging{Loggers: map[string]v1beta1.LogLevel{}}, f.get("loggers")
	for _, entry := range loggers.entries() {
		level, _, _ := strings.Cut(strings.ToUpper(entry.peek()), ",") // Appenders can follow.
		if !slices.Contains([]string{"OFF", "FATAL", "ERROR", "WARN", "INFO", "DEBUG", "TRACE"}, level) {
			continue
		}
		if slices.Contains([]string{"kafka.root.logger.level", "connect.root.logger.level", "log4j.rootLogger", "rootLogger.level"}, entry.key) {
			logging.Root, entry.handled = v1beta1.LogLevel(level), true
		} else if name := loggerOf(entry.key, loggers); loggerName.MatchString(name) {
			logging.Loggers[name], entry.handled = v1beta1.LogLevel(level), true
		}
	}
	if logging.Root == "" && len(logging.Loggers) == 0 {
		return nil
	}
	return logging
}

// loggerOf returns the logger whose level a property sets. Log4j 2 has its name in a second property.
func loggerOf(key string, loggers *field) string {
	if name, isLog4j1 := strings.CutPrefix(key, "log4j.logger."); isLog4j1 {
		return name
	}
	if id, isLevel := strings.CutSuffix(key, ".level"); isLevel && strings.HasPrefix(id, "logger.") {
		return loggers.get(id + ".name").text()
	}
	return ""
}
