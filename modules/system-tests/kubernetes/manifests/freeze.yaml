# Sends SIGSTOP to the processes of one container. Process 1 of a container ignores that signal from inside.
apiVersion: v1
kind: Pod
metadata:
  generateName: freeze-
spec:
  nodeName: NODE
  hostPID: true
  restartPolicy: Never
  containers:
    - name: freeze
      image: IMAGE
      command: [bash, -c, "kill -STOP $(grep -ls CONTAINER /proc/[0-9]*/cgroup | cut -d/ -f3)"]
