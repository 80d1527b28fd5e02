# The settings of Varve that an operator usually sets. `bin/varve serve` reads this file.
#
# Each setting is shown with its default. To change a setting, remove the "#" before its name, and edit the value.
# Environment variables and arguments override this file. Relative paths are resolved against the working directory.
# docs/reference/settings.md in the sources lists all settings.

# --- Storage ---

# Directory of the store. The systemd unit overrides this setting with /var/lib/varve.
#varve.data-dir: ./data

# Directory of the commit log, for instance on a separate disk. The default is "log" in the data directory.
#varve.log.dir:

# Disk space that must stay free. When less space is free, the server refuses writes.
#varve.disk.reserve: 1GB

# With "commit", each commit is on disk before it is acknowledged. "interval" is faster, but a power failure then loses
# the latest commits.
#varve.wal.sync: commit

# --- History ---

# The store remembers these settings. A setting that is empty or removed keeps its last value.

# How long a version stays after it was overwritten or deleted; 7d if never set. Always give a unit: 90s, 5m, 12h, 30d.
#varve.prune.keep-age: ""

# Number of the newest versions of a key that stay regardless of their age; 10 if never set.
#varve.prune.keep-versions: ""

# Maximum size of history; takes precedence over keep-age and keep-versions. If never set, the maximum is 10GB or a quarter
# of the disk, whichever is less. That default does not apply if you set keep-age, so set both.
#varve.prune.max-history-bytes: ""

# Retention by prefix, such as [{prefix: "config/", keep-age: 365d}]. An empty list removes all rules.
#varve.prune.rules: []

# --- Backup ---

# Destination of the continuous backup: s3://bucket/path or file:/directory. Without this setting, the server makes no
# backup. See docs/operate/backup.md.
#varve.backup.url:

# Time between two scheduled checkpoints; 0s turns them off. A checkpoint is a local copy of the store, and does not
# replace a backup.
#varve.checkpoint.interval: 0s

# Number of scheduled checkpoints to keep.
#varve.checkpoint.keep: 5

# Directory of the checkpoints. The default is "checkpoints" in the data directory.
#varve.checkpoint.dir:

# --- Network and access ---

# Address and port of the API and the console. An address other than loopback requires authentication.
#server.address: 127.0.0.1
#server.port: 8080

# How clients authenticate: "none", "token" or "jwt".
# The command "varve new-token NAME --roles=writer" prints a token, and the settings to add to this file.
# For JSON Web Tokens and TLS, see docs/operate/deployment.md.
#varve.security.mode: none
