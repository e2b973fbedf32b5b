import Image from 'next/image';
import imported from '../public/photo.jpg';

export default function Page() {
  return (
    <main>
      <Image src={imported} width={300} placeholder="blur" alt="" preload />
      <Image src="/photo.jpg" width={200} height={133} alt="" />
      <Image src="/a b+é.png" width={64} height={64} alt="" />
      <Image src="/animated.gif" width={60} height={40} alt="" />
      <Image src={`${process.env.REMOTE_URL}/allowed/turned.jpg`} width={100} height={150} alt="" />
      <div style={{ position: 'relative', width: '50vw', height: 200 }}>
        <Image src="/photo.webp" fill sizes="50vw" style={{ objectFit: 'cover' }} alt="" />
      </div>
    </main>
  );
}
