"""A throw-away PostgreSQL or MySQL that keeps its files in memory, and listens only on a socket there.

CCSIM_POSTGRES_PREFIX and CCSIM_MYSQL_PREFIX name the folders of the programs."""
import contextlib, os, shutil, signal, subprocess, sys, tempfile, time

USER = "nobody" if os.getuid() == 0 else None


def recipe(product, folder):
    """Returns the commands that create, start and test a server, its URL, and its signal to stop."""
    tools = os.environ[f"CCSIM_{product.upper()}_PREFIX"] + "/bin"
    if product == "postgres":
        return (f"{tools}/initdb -N -U postgres {folder}/data",
                f"{tools}/postgres -D {folder}/data -k {folder} -c listen_addresses=",
                f"{tools}/pg_isready -h {folder} -U postgres",
                f"postgresql://postgres@/postgres?host={folder}", signal.SIGINT)

    # The writer threads are off as under `--on mysql`.
    mysqld = f"{tools}/mysqld --no-defaults --datadir={folder}/data --innodb-use-native-aio=0"
    return (f"{mysqld} --initialize-insecure",
            f"{mysqld} --socket={folder}/socket --skip-networking --mysqlx=0 --innodb-log-writer-threads=OFF",
            f"{tools}/mysqladmin --no-defaults -S {folder}/socket -u root create test",
            f"mysql://root@localhost/test?socket={folder}/socket", signal.SIGTERM)


@contextlib.contextmanager
def start(product, **environment):
    """Yields the URL of a new server, and removes the server afterwards."""
    with tempfile.TemporaryDirectory(dir="/dev/shm") as folder:
        if USER:
            shutil.chown(folder, USER)
        create, serve, test, url, stop = recipe(product, folder)
        quietly = dict(user=USER, cwd=folder, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        subprocess.run(create.split(), check=True, **quietly)
        process = subprocess.Popen(serve.split(), env=dict(os.environ, **environment), **quietly)
        try:
            while subprocess.run(test.split(), **quietly).returncode != 0:
                if process.poll() is not None:
                    sys.exit(f"{product} did not start")
                time.sleep(1)
            yield url
        finally:
            process.send_signal(stop)
            process.wait()
