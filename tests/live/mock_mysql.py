"""Plays the start of MySQL's login, prints its port, and appends what clients send to the file `received`.

mock_mysql.py plain       offers no TLS, and asks for the whole password, as MySQL does at a user's first login
mock_mysql.py stalling    offers TLS, and then never answers
"""
import socket
import struct
import sys
import time

CAPABILITIES = 0x0008A20D
CLIENT_SSL = 0x0800
FULL_AUTHENTICATION = b"\x01\x04"


def packet(number, body):
    return len(body).to_bytes(3, "little") + bytes([number]) + body


def greeting(capabilities):
    fields = struct.pack("<I8sxHBHHB10x", 1, b"s" * 8, capabilities & 0xFFFF, 45, 2, capabilities >> 16, 21)
    return packet(0, b"\x0a8.4.0\0" + fields + b"s" * 12 + b"\0caching_sha2_password\0")


def record(client):
    data = client.recv(65536)
    with open("received", "ab") as file:
        file.write(data)
    return data


def serve_plain(client):
    whole = greeting(CAPABILITIES)
    client.sendall(whole[:9])  # a network may split a packet
    time.sleep(0.01)
    client.sendall(whole[9:])
    if record(client):
        client.sendall(packet(2, FULL_AUTHENTICATION))
        record(client)


def serve_stalling(client):
    client.sendall(greeting(CAPABILITIES | CLIENT_SSL))
    while record(client):
        pass


serve = {"plain": serve_plain, "stalling": serve_stalling}[sys.argv[1]]
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
while True:
    with server.accept()[0] as connection:
        serve(connection)
