// Sends the response in its first argument for every request, and closes the connection 200 ms later.
import { createServer } from 'node:net';

const server = createServer(socket => {
  socket.on('error', () => {});
  socket.on('data', bytes => {
    process.send(String(bytes).split(' ')[0]);
    socket.write(process.argv[2]);
    setTimeout(() => socket.end(), 200);
  });
});
server.listen(0, '127.0.0.1', () => process.send(server.address().port));
process.on('disconnect', () => process.exit());
