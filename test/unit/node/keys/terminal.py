"""Runs a program on a real pseudo-terminal. Reads {"command": [...], "steps": [[wait for, then type], ...]} and prints what
the terminal showed, the exit code, and whether the terminal echoes again afterwards."""
import json, os, pty, select, subprocess, sys, termios, time

plan = json.load(sys.stdin)
master, slave = pty.openpty()
program = subprocess.Popen(plan["command"], stdin=slave, stdout=slave, stderr=slave, start_new_session=True)
shown = b""
seen = 0
steps = plan["steps"]
end = time.monotonic() + 100
while time.monotonic() < end:
    if steps:
        at = shown.find(steps[0][0].encode(), seen)
        if at >= 0:
            seen = at + len(steps[0][0].encode())
            text = steps.pop(0)[1].encode()
            while text:
                text = text[os.write(master, text[:512]):]
            continue
    if select.select([master], [], [], 0.1)[0]:
        shown += os.read(master, 65536)
    elif program.poll() is not None:
        break
program.kill() if program.poll() is None else None
flags = termios.tcgetattr(slave)[3]
echoes = bool(flags & termios.ECHO) and bool(flags & termios.ICANON)
print(json.dumps({"shown": shown.decode(), "code": program.wait(), "echoes": echoes, "left": len(steps)}))
